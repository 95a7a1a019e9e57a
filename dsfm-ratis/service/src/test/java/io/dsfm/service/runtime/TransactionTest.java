package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.alarm;
import static io.dsfm.service.runtime.Probe.attempt;
import static io.dsfm.service.runtime.Probe.commit;
import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.runtime.Driver.Output;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.helpers.NOPLogger;

class TransactionTest {

    private static final int OUTPUT_BYTES = 256 * 1024;

    private final Driver driver = Driver.of(Probe.class, "heap");

    @AfterEach
    void stop() {
        driver.close();
    }

    @Test
    void publishesTheReplyEventsAndTimersOfACommand() {
        Output output = commit(driver, (probe, context) -> {
            context.emit(note("first"));
            context.emit(alarm("second"));
            long timer = context.schedule(Duration.ofNanos(5), alarm(""));
            assertThat(context.cancel(timer)).isTrue();
            assertThat(context.cancel(timer)).isFalse();
            probe.response = note("done");
        });

        assertThat(output.reply()).isEqualTo(Reply.ok("Run", note("done").toByteArray()));
        assertThat(output.events)
                .containsExactly(
                        new Envelope("probe.Note", note("first").toByteArray()),
                        new Envelope("probe.Alarm", alarm("second").toByteArray()));
        assertThat(output.eventTypes).startsWith(Envelope.eventType("probe.Note"));
        assertThat(output.timers).containsExactly("schedule 1 at " + (Driver.NOW_NANOS + 5), "cancel 1");
    }

    @Test
    void aRejectionUndoesWritesEventsTimersAndIds() throws IOException {
        commit(driver, TransactionTest::changeEverything);
        byte[] before = driver.snapshot();

        Output output = attempt(driver, (probe, context) -> {
            changeEverything(probe, context);
            throw new Rejection(Code.NOT_FOUND, "no such thing");
        });

        assertThat(output.reply()).isEqualTo(Reply.rejected("Run", new Rejection(Code.NOT_FOUND, "no such thing")));
        assertThat(output.failure).isNull();
        assertNoEffect(output, before);
        commit(driver, (probe, context) -> assertThat(context.nextId()).isEqualTo(2));
    }

    static Stream<Probe.Script> bugs() {
        return Stream.of(
                (probe, context) -> {
                    throw new IllegalStateException("secret");
                },
                (probe, context) -> {
                    throw new AssertionError("secret");
                },
                (probe, context) -> {
                    throw new IOException("secret");
                },
                (probe, context) -> {
                    Exception first = new Exception();
                    throw first.initCause(new Exception(first));
                },
                (probe, context) -> probe.response = null,
                (probe, context) -> context.emit(Timestamp.getDefaultInstance()),
                (probe, context) -> context.schedule(Duration.ZERO, note("no handler")),
                (probe, context) -> probe.strings.put("\ud800", note("")),
                (probe, context) -> probe.state.table("late", Keys.INT, note("")));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void aBugFailsOnlyItsOwnCall(Probe.Script bug) throws IOException {
        byte[] before = driver.snapshot();

        Output output = attempt(driver, (probe, context) -> {
            changeEverything(probe, context);
            bug.run(probe, context);
        });

        assertThat(output.failure).isNotNull();
        assertThat(output.reply().code()).isEqualTo(Code.INTERNAL);
        assertThat(output.reply().message())
                .isEqualTo("the handler failed, and the call was rolled back: method=Run, sequence=1;"
                        + " see the node's log for the exception");
        assertNoEffect(output, before);
        assertThat(commit(driver, (probe, context) -> probe.response = note("")).events)
                .isEmpty();
    }

    static Stream<Error> fatalErrors() {
        return Stream.of(new InternalError(), new OutOfMemoryError(), new NoClassDefFoundError(), new IOError(null));
    }

    @ParameterizedTest
    @MethodSource("fatalErrors")
    void anErrorThatOtherNodesMayNotGetAbortsTheCall(Error error) throws IOException {
        byte[] before = driver.snapshot();

        Reply answer = Probe.ask(driver, probe -> {
            throw error;
        });
        Output output = attempt(driver, (probe, context) -> {
            changeEverything(probe, context);
            throw new CompletionException(new IllegalStateException(error));
        });

        assertThat(answer.code()).isEqualTo(Code.INTERNAL);
        assertThat(output.abort).cause().isSameAs(error);
        assertThat(output.sizeBytes).isZero();
        assertNoEffect(output, before);
    }

    @Test
    void rejectsMalformedInputsAndUnknownMethods() throws IOException {
        byte[] before = driver.snapshot();

        Output garbage = driver.submit(new byte[] {10, 100});
        Output badRequest = driver.submit(new Envelope("Run", new byte[] {10, 100}).encode());
        Output unknown = driver.submit("é".repeat(500), note(""));

        assertThat(garbage.reply().code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(badRequest.reply().code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(unknown.reply().code()).isEqualTo(Code.UNIMPLEMENTED);
        assertThat(unknown.reply().message()).endsWith("method=" + "é".repeat(48) + "...");
        assertThat(driver.query("Nope", note("")).code()).isEqualTo(Code.UNIMPLEMENTED);
        assertThat(List.of(garbage, badRequest, unknown)).allMatch(output -> output.failure == null);
        assertNoEffect(badRequest, before);
    }

    @Test
    void aTimerGetsItsMessageOnceEvenAfterARestore() throws IOException {
        commit(driver, (probe, context) -> context.schedule(Duration.ZERO, alarm("wake up")));
        driver.restore(driver.snapshot());

        Output output = Probe.fire(driver, 1, (probe, context) -> {
            assertThat(context.clientId()).isZero();
            assertThat(context.cancel(1)).isFalse();
            context.schedule(Instant.ofEpochSecond(1), alarm("again"));
        });

        assertThat(output.failure).isNull();
        assertThat(Probe.of(driver).lastAlarm).isEqualTo(alarm("wake up"));
        assertThat(output.timers).containsExactly("schedule 2 at 1000000000");
        assertThat(driver.fire(1).failure).hasMessageContaining("not pending: timerId=1");
    }

    @Test
    void aTimerThatThrowsIsConsumedAndChangesNothingElse() throws IOException {
        commit(driver, (probe, context) -> {
            context.schedule(Duration.ZERO, alarm(""));
            context.schedule(Duration.ZERO, alarm(""));
        });
        byte[] pending = driver.snapshot();
        driver.revertible().mark(1);
        commit(
                driver,
                (probe, context) ->
                        assertThat(context.cancel(1) && context.cancel(2)).isTrue());
        byte[] consumed = driver.snapshot();
        driver.revertible().revertTo(1);

        Output rejected = Probe.fire(driver, 1, (probe, context) -> {
            changeEverything(probe, context);
            throw new Rejection(Code.ABORTED, "");
        });
        Output failed = Probe.fire(driver, 2, (probe, context) -> {
            changeEverything(probe, context);
            throw new IllegalStateException();
        });

        assertThat(rejected.failure).isNull();
        assertThat(failed.failure).isInstanceOf(IllegalStateException.class);
        assertNoEffect(rejected, consumed);
        assertNoEffect(failed, consumed);
        driver.revertible().revertTo(1);
        assertThat(driver.snapshot()).isEqualTo(pending);
    }

    @Test
    void limitsDeadlinesToTheRangeOfLogTime() {
        Output output = commit(driver, (probe, context) -> {
            context.schedule(Instant.MAX, alarm(""));
            context.schedule(Duration.ofSeconds(Long.MAX_VALUE), alarm(""));
            context.schedule(Instant.MIN, alarm(""));
            context.schedule(Duration.ofSeconds(Long.MIN_VALUE), alarm(""));
            context.schedule(context.now(), alarm(""));
        });

        assertThat(output.timers)
                .map(change -> Long.valueOf(change.substring(change.lastIndexOf(' ') + 1)))
                .containsExactly(Long.MAX_VALUE, Long.MAX_VALUE, 0L, 0L, Driver.NOW_NANOS);
    }

    @Test
    void theContextDescribesTheInputAndIsSilentOnReplay() {
        List<Long> numbers = new ArrayList<>();
        Probe.Script script = (probe, context) -> {
            assertThat(context.now()).isEqualTo(Instant.parse("2023-11-14T22:13:20.000000123Z"));
            assertThat(context.clientId()).isEqualTo(Driver.CLIENT_ID);
            assertThat(context.sequence()).isEqualTo(driver.sequence);
            assertThat(context.log().getName())
                    .isEqualTo(
                            driver.isReplay
                                    ? NOPLogger.NOP_LOGGER.getName()
                                    : Definition.of(Probe.class).log().getName());
            numbers.add(context.random().nextLong());
            numbers.add(context.random().nextLong());
        };
        commit(driver, script);
        commit(driver, script);
        driver.sequence = 1;
        driver.isReplay = true;
        commit(driver, script);

        assertThat(numbers.subList(0, 4)).doesNotHaveDuplicates();
        assertThat(numbers.subList(4, 6)).isEqualTo(numbers.subList(2, 4));
    }

    @Test
    void aQueryCannotWriteAndMayBeSubmittedAsAnInput() {
        List<Throwable> failures = new ArrayList<>();
        Reply answer = Probe.ask(driver, probe -> probe.longs.put(1L, note("")));
        ((ServiceMachine) driver.machine).query("", ByteBuffer.wrap(Driver.encode("Read", note(""))), failures::add);
        Output asInput = driver.submit("Read", note(""));

        assertThat(answer.code()).isEqualTo(Code.INTERNAL);
        assertThat(answer.message()).isEqualTo("the handler failed: method=Read; see the node's log for the exception");
        assertThat(failures.get(0)).hasMessageStartingWith("a query cannot write: table=longs");
        assertThat(asInput.failure).hasMessageStartingWith("a query cannot write: table=longs");
        assertThat(driver.digest()).isZero();
        assertThat(Probe.ask(driver, probe -> probe.response = note("ok")))
                .isEqualTo(Reply.ok("Read", note("ok").toByteArray()))
                .isEqualTo(driver.submit("Read", note("")).reply());
    }

    @Test
    void aCommandCannotBeSentAsAQuery() {
        assertThat(driver.query("Run", note("")).message()).startsWith("the method is a command, not a query");
    }

    @Test
    void anOutputMayFillTheLimitExactlyButNotExceedIt() throws IOException {
        int overhead = commit(driver, filling(100_000)).sizeBytes - 100_000;
        assertThat(commit(driver, filling(OUTPUT_BYTES - overhead)).sizeBytes).isEqualTo(OUTPUT_BYTES);
        byte[] before = driver.snapshot();

        Output output = Probe.submit(driver, filling(OUTPUT_BYTES - overhead + 1));

        assertThat(output.reply().code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertNoEffect(output, before);
    }

    @Test
    void aHandlerCannotCommitByCatchingTheRejectionOfAnEvent() throws IOException {
        commit(driver, (probe, context) -> context.schedule(Duration.ZERO, alarm("")));
        byte[] before = driver.snapshot();
        Probe.Script script = (probe, context) -> {
            probe.longs.put(1L, note(""));
            assertThatThrownBy(() -> context.emit(note("x".repeat(OUTPUT_BYTES))))
                    .isInstanceOf(Rejection.class);
        };

        assertNoEffect(Probe.submit(driver, script), before);
        assertThat(Probe.fire(driver, 1, script).failure).isNull();
        commit(driver, (probe, context) -> assertThat(probe.longs.size()).isZero());
    }

    @Test
    void boundsAnswersAndRejections() {
        Reply answer = Probe.ask(driver, probe -> probe.response = note("x".repeat(OUTPUT_BYTES)));
        Output rejected = attempt(driver, (probe, context) -> {
            throw new Rejection(Code.ABORTED, "€".repeat(OUTPUT_BYTES));
        });

        assertThat(answer.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(rejected.reply().message()).isEqualTo("€".repeat(1364) + "...");
    }

    @Service(application = "small", proto = ProbeProto.class, name = "Probe", outputBytes = 1024)
    static final class Small {
        Small(State unused) {}

        public Note run(Note request) {
            throw new Rejection(Code.ABORTED, request.getText());
        }

        public Note read(Note request) {
            return request;
        }
    }

    @Test
    void theServiceSetsTheLimit() {
        try (Driver small = Driver.of(Small.class, "heap")) {
            assertThat(small.submit("Run", note("x".repeat(2000))).sizeBytes).isLessThanOrEqualTo(1024);
            assertThat(small.query("Read", note("x".repeat(2000))).message()).contains("up to 1024 bytes");
        }
    }

    @Test
    void tablesContextsAndIteratorsWorkOnlyDuringTheirCall() {
        List<Context> contexts = new ArrayList<>();
        List<Iterator<?>> iterators = new ArrayList<>();
        commit(driver, (probe, context) -> {
            contexts.add(context);
            iterators.add(probe.longs.scan().iterator());
            assertThatThrownBy(CompletableFuture.runAsync(probe.longs::size, task -> new Thread(task).start())::join)
                    .hasMessageContaining("only on its thread: table=longs");
            assertThatThrownBy(CompletableFuture.runAsync(context::nextId, task -> new Thread(task).start())::join)
                    .hasMessageContaining("only on its thread");
        });

        assertThatThrownBy(() -> Probe.of(driver).longs.get(1L)).hasMessageContaining("only during a call");
        assertThatThrownBy(contexts.get(0)::now).hasMessageContaining("only during a command or timer handler");
        assertThat(Probe.ask(driver, probe -> contexts.get(0).nextId()).code()).isEqualTo(Code.INTERNAL);
        assertThat(attempt(driver, (probe, context) -> iterators.get(0).next()).failure)
                .hasMessageStartingWith("an iterator cannot be kept for a later call");
    }

    @Test
    void refusesUnknownAndUnorderedRollbackPoints() {
        driver.revertible().mark(2);
        driver.revertible().mark(4);
        driver.revertible().forgetBefore(3);

        assertThatThrownBy(() -> driver.revertible().revertTo(2)).hasMessage("no such rollback point: point=2");
        assertThatThrownBy(() -> driver.revertible().mark(4)).hasMessageContaining("point=4, last=4");
    }

    private static Probe.Script filling(int textBytes) {
        return (probe, context) -> {
            context.cancel(context.schedule(Duration.ZERO, alarm("")));
            context.emit(note("event"));
            probe.response = note("x".repeat(textBytes));
        };
    }

    private static void changeEverything(Probe probe, Context context) {
        probe.longs.put(context.nextId(), note("new"));
        probe.strings.put("same", note("at " + context.sequence()));
        probe.longs.delete(context.sequence() - 1);
        context.emit(note("event"));
        context.cancel(context.schedule(Duration.ZERO, alarm("")) - 1);
    }

    private void assertNoEffect(Output output, byte[] snapshot) throws IOException {
        assertThat(output.events).isEmpty();
        assertThat(output.timers).isEmpty();
        assertThat(driver.snapshot()).isEqualTo(snapshot);
    }
}
