package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.alarm;
import static io.dsfm.service.runtime.Probe.note;
import static io.dsfm.service.runtime.TellerGroup.receipt;
import static io.dsfm.service.runtime.TellerGroup.reply;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Calls.Receipt.Kind;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Fields;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.CallRecorder;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.MeasuredService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The inputs {@code $Call}, {@code $Reply} and {@code $Resolve}, between groups that lose no history. */
final class DeliveryTest {

    private static final Teller.Script REJECT = context -> {
        throw new Rejection(Code.NOT_FOUND, "no such account");
    };
    private static final Teller.Script THROW = context -> {
        throw new IllegalStateException("a bug");
    };
    private static final Teller.Script ABORT = context -> {
        throw new NoClassDefFoundError("on this node");
    };

    private final TellerGroup a = TellerGroup.founded("a");
    private final TellerGroup b = TellerGroup.founded("b");

    @Test
    void aCallAndItsReplyAreExecutedOnceWithTheOtherGroupAsTheCaller() {
        Calls.Call call = sendOne();

        Calls.Receipt first = b.receive(call);
        Calls.Receipt second = b.receive(call);
        assertThat(a.passOn(call, second).getReceivedThrough()).isEqualTo(1);
        assertThat(a.passOn(call, first).getKind()).isEqualTo(Kind.DONE);

        assertThat(second.getOutcome()).isEqualTo(first.getOutcome());
        assertThat(second.getDetail()).isEqualTo("duplicate");
        assertThat(List.of(first, second))
                .map(receipt -> CallMessages.Receipt.read(Fields.of(receipt.toByteArray())))
                .map(receipt -> receipt.method() + " " + receipt.stream())
                .containsExactly("Run " + a.history(), "Run 0");
        assertThat(b.diary()).containsExactly("one from dsfm:a");
        assertThat(a.diary()).containsExactly("one is done at dsfm:b");
        assertThat(a.pair(b).getPendingBytes()).isZero();
        assertThat(b.driver.submit("Run", note("client")).failure).isNull();
        assertThat(b.diary()).endsWith("client from ");
    }

    @Test
    void neitherACallNorAReplyOvertakesAnEarlierOne() {
        a.send(b, "one", "two");
        List<Calls.Call> calls = a.calls(b);

        assertThat(b.receive(calls.get(1)).getKind()).isEqualTo(Kind.RETRY);
        b.receive(calls.get(0));
        assertThat(a.passOn(calls.get(1), b.receive(calls.get(1))).getKind()).isEqualTo(Kind.RETRY);
        assertThat(a.diary()).isEmpty();
        a.deliver(b);

        assertThat(b.diary()).containsExactly("one from dsfm:a", "two from dsfm:a");
        assertThat(a.diary()).containsExactly("one is done at dsfm:b", "two is done at dsfm:b");
    }

    @Test
    void everyKindOfFailureIsUndoneAndIsTheCallsOnlyOutcome() {
        a.send(b, "rejected", "thrown", "voted", "denied", "large");
        List<Calls.Call> calls = a.calls(b);

        assertThat(b.submit("$Call", calls.get(0), REJECT).failure).isNull();
        assertThat(b.submit("$Call", calls.get(1), THROW).failure).hasMessage("a bug");
        assertThat(b.driver.failInput("$Call", calls.get(2)).failure).isNotNull();
        b.receive(calls.get(3).toBuilder().setDenial("not for a").build());
        a.deliver(b);

        assertThat(b.diary()).isEmpty();
        assertThat(a.diary())
                .containsExactly(
                        "rejected is NOT_FOUND at dsfm:b",
                        "thrown is INTERNAL at dsfm:b",
                        "voted is INTERNAL at dsfm:b",
                        "denied is PERMISSION_DENIED at dsfm:b",
                        "large is RESOURCE_EXHAUSTED at dsfm:b");
    }

    @Test
    void aDenialOrAFailedVoteChangesNeitherAnExecutedCallNorALaterOne() {
        a.send(b, "one", "two", "three");
        List<Calls.Call> calls = a.calls(b);
        Calls.Outcome outcome = b.receive(calls.get(0)).getOutcome();

        assertThat(b.receive(calls.get(0).toBuilder().setDenial("no").build()).getOutcome())
                .isEqualTo(outcome);
        assertThat(receipt(b.driver.failInput("$Call", calls.get(0))).getOutcome())
                .isEqualTo(outcome);
        assertThat(receipt(b.driver.failInput("$Call", calls.get(2))).getKind()).isEqualTo(Kind.RETRY);
        a.deliver(b);

        assertThat(b.diary()).hasSize(3);
    }

    @Test
    void anAbortedExecutionLeavesNoTraceAndARepeatOnADeeperStackOnlyOne() {
        Calls.Call call = sendOne();
        long digest = b.driver.digest();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Teller.Script overflowOnce = context -> {
            if (isFirst.getAndSet(!isFirst.get())) {
                throw new StackOverflowError();
            }
        };

        assertThat(b.submit("$Call", call, ABORT).abort).isNotNull();
        assertThat(b.driver.digest()).isEqualTo(digest);
        Calls.Receipt receipt = receipt(b.submit("$Call", call, overflowOnce));
        assertThat(a.submit("$Reply", reply(call, receipt), ABORT).abort).isNotNull();
        a.submit("$Reply", reply(call, receipt), overflowOnce);
        a.carry(b, call);

        assertThat(b.diary()).containsExactly("one from dsfm:a");
        assertThat(a.diary()).containsExactly("one is done at dsfm:b");
    }

    @Test
    void handlersMaySendToTheGroupThatTheyServe() {
        Calls.Call call = sendOne();

        Calls.Receipt receipt = receipt(b.submit("$Call", call, context -> context.send("a", "Run", note("back"))));
        a.submit("$Reply", reply(call, receipt), context -> context.send("b", "Run", note("two")));
        b.deliver(a);
        a.deliver(b);

        assertThat(b.diary()).containsExactly("one from dsfm:a", "back is done at dsfm:a", "two from dsfm:a");
    }

    @Test
    void aCallAndAReplyWaitForAnIndex() throws IOException {
        IntStream.range(0, 100).forEach(i -> a.command(Teller.NOTHING));
        a.send(a, "one", "two");
        List<Calls.Call> calls = a.calls(a);
        Calls.Reply reply = reply(calls.get(0), a.receive(calls.get(0)));
        a.upgrade(Teller.WithIndex.class);
        Teller.Script useIndex =
                context -> ((Teller.WithIndex) a.teller()).byText.find("x").first();

        Calls.Receipt early = receipt(a.submit("$Call", calls.get(1), useIndex));
        Calls.Receipt earlyReply = receipt(a.submit("$Reply", reply, useIndex));
        while (a.driver.machine.hasBackgroundWork()) {
            a.driver.fire(StateMachine.BACKGROUND_TIMER_ID);
        }
        a.submit("$Call", calls.get(1), useIndex);
        a.submit("$Reply", reply, useIndex);

        assertThat(List.of(early, earlyReply))
                .map(receipt -> receipt.getKind() + " " + receipt.getReceivedThrough())
                .containsExactly("RETRY 1", "RETRY 0");
        assertThat(a.diary()).containsExactly("one from dsfm:a", "two from dsfm:a", "one is done at dsfm:a");
    }

    @Test
    void aReceiptFitsIntoTheSmallestOutput() {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        a.send(small, "long rejection", "many events");
        a.command(context -> context.send("small", "W".repeat(512), alarm("long name")));
        List<Calls.Call> calls = a.calls(small);

        List<Driver.Output> outputs = List.of(
                small.submit("$Call", calls.get(0), context -> {
                    throw new Rejection(Code.ABORTED, "x".repeat(5000));
                }),
                small.submit("$Call", calls.get(1), context -> context.emit(alarm("x".repeat(980)))),
                small.driver.submit("$Call", calls.get(2)),
                small.driver.submit("$Call", calls.get(0)));

        assertThat(outputs).allMatch(output -> output.sizeBytes <= 1024 && output.events.isEmpty());
        assertThat(outputs)
                .map(output -> receipt(output).getOutcome().getCode())
                .containsExactly(10, 8, 12, 10);
    }

    /** A duplicate's receipt is longer than the first. If it were rejected, the pair would wait for ever. */
    @Test
    void theLargestResponseStillFitsWhenItsCallIsRepeated() {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        a.send(
                small,
                IntStream.range(810, 1000)
                        .mapToObj(size -> "echo" + "x".repeat(size))
                        .toArray(String[]::new));
        List<Calls.Call> calls = a.calls(small);

        List<Calls.Outcome> first =
                calls.stream().map(call -> small.receive(call).getOutcome()).toList();
        List<Calls.Outcome> repeated =
                calls.stream().map(call -> small.receive(call).getOutcome()).toList();

        assertThat(first).map(Calls.Outcome::getCode).contains(0, Code.RESOURCE_EXHAUSTED.number());
        assertThat(repeated).isEqualTo(first);
    }

    /** A node stops an instance whose output is too large. */
    @Test
    void anInputWhoseAnswerDoesNotFitIntoAnOutputIsRejected() throws IOException {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        small.send(b, "one");
        for (int restores = 0; restores < 100; restores++) {
            small.restore(small.driver.snapshot());
        }

        assertThat(small.resume(b, small.history(), 1).code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(small.pair(b).getStopped()).isNotEmpty();
    }

    @Test
    void keptRepliesGoOnceTheSenderHasSettledThemAFewAtATime() {
        a.send(b, IntStream.range(0, 1100).mapToObj(Integer::toString).toArray(String[]::new));
        a.greet(b);
        Calls.Call template = a.call(b, a.pair(b).getItems(0));
        a.pair(b)
                .getItemsList()
                .forEach(item -> a.carry(b, template.toBuilder().setItem(item).build()));
        assertThat(keptReplies()).isEqualTo(1100);

        a.send(b, "next");
        b.receive(a.calls(b).get(0));
        assertThat(keptReplies()).isEqualTo(1097);
        assertThat(a.greet(b).getDetail()).isEqualTo("more");
        assertThat(a.greet(b).getDetail()).isEmpty();
        assertThat(keptReplies()).as("the reply that is not settled").isEqualTo(1);
        assertThat(b.receive(template).getKind()).isEqualTo(Kind.FORGOTTEN);
    }

    @Test
    void aCallIsNotExecutedByAnotherGroupNorBeforeTheGreeting() {
        TellerGroup c = TellerGroup.founded("c");
        long digest = c.driver.digest();
        a.send(b, "one");
        Calls.Call call = a.call(b, a.pair(b).getItems(0));

        Calls.Receipt misaddressed = a.carry(c, call);
        assertThat(a.pair(b).getPeerHistory()).isZero();
        assertThat(a.carry(b, call).getKind()).isEqualTo(Kind.RETRY);

        assertThat(misaddressed.getDetail()).contains("addressed to another group: receiver=c");
        assertThat(c.driver.digest()).isEqualTo(digest);
        assertThat(b.diary()).isEmpty();
        assertThat(a.pair(b).getPendingCalls()).isEqualTo(1);
    }

    @Test
    void aReceiverWithAWrongNameCanBeRenamedOnlyUntilItHasAPair() {
        TellerGroup c = new TellerGroup("c", Teller.First.class);
        Calls.Found wrong = Calls.Found.newBuilder().setName("c-restored").build();
        c.driver.submit("$Found", wrong);
        a.send(c, "one");
        assertThat(a.greet(c).getDetail()).contains("receiver=c-restored");

        a.deliver(c.found());
        c.driver.submit("$Found", wrong);
        a.send(c, "two");
        a.deliver(c);

        assertThat(c.diary()).containsExactly("one from dsfm:a", "two from dsfm:a");
    }

    @Test
    void aReceiverAsksToBeFoundedByTakingAHistoryId() {
        TellerGroup c = new TellerGroup("c", Teller.First.class);
        a.send(c, "one");

        assertThat(a.greet(c).getKind()).isEqualTo(Kind.RETRY);
        assertThat(c.history()).isNotZero();
        a.deliver(c.found());

        assertThat(c.diary()).containsExactly("one from dsfm:a");
    }

    @Test
    void anotherCallUnderAnExecutedNumberStopsThePair() {
        Calls.Call call = sendOne();
        b.receive(call);

        Calls.Call.Builder other = call.toBuilder();
        other.getItemBuilder().setRequest(note("other").toByteString());

        assertThat(b.receive(other.build()).getKind()).isEqualTo(Kind.STOPPED);
        assertThat(b.pair(a).getStopped()).contains("two different calls with one number");
    }

    @Test
    void aMalformedInputIsRejectedWithoutEffect() {
        Calls.Call call = sendOne();
        long digests = a.driver.digest() + b.driver.digest();
        ByteString twice = call.toByteString().concat(call.toByteString());
        Calls.Receipt empty =
                Calls.Receipt.newBuilder().setReceiverHistory(b.history()).build();

        List<Driver.Output> outputs = List.of(
                b.driver.submit(new Envelope("$Call", new byte[] {-1}).encode()),
                b.driver.submit(new Envelope("$Call", twice.toByteArray()).encode()),
                b.driver.submit("$Call", call.toBuilder().setFrom("").build()),
                b.driver.submit("$Call", call.toBuilder().setSenderHistory(0).build()),
                b.driver.failInput(
                        "$Call", call.toBuilder().setSettledThrough(-1).build()),
                a.driver.submit("$Reply", reply(call, empty)));

        assertThat(outputs).allMatch(output -> output.reply().code() == Code.INVALID_ARGUMENT);
        assertThat(a.driver.digest() + b.driver.digest()).isEqualTo(digests);
    }

    @Test
    void withoutAHandlerAnOutcomeIsDropped() {
        a.command(context -> context.send("b", "Walk", alarm("one")));

        a.deliver(b);

        assertThat(a.diary()).isEmpty();
        assertThat(a.outbox(Calls.OutboxRequest.newBuilder()).getPairsList()).isEmpty();
    }

    @Test
    void aFailedReplyHandlerLeavesItsCallUnresolvedAndLetsLaterOnesPass() {
        a.send(b, "rejected", "thrown", "voted", "fine");
        List<Calls.Reply> replies =
                a.calls(b).stream().map(call -> reply(call, b.receive(call))).toList();

        a.submit("$Reply", replies.get(0), REJECT);
        assertThat(a.submit("$Reply", replies.get(1), THROW).failure).hasMessage("a bug");
        a.driver.failInput("$Reply", replies.get(2));
        replies.forEach(reply -> a.driver.submit("$Reply", reply));

        assertThat(a.diary()).containsExactly("fine is done at dsfm:b");
        assertThat(a.unresolved(b))
                .map(Calls.Pair.Unresolved::getItem)
                .isEqualTo(replies.stream().limit(3).map(Calls.Reply::getItem).toList());
        Calls.OutboxRequest.Read.Builder page = Calls.OutboxRequest.Read.newBuilder()
                .setPeer("b")
                .setUnresolved(true)
                .setStream(a.history())
                .setAfter(1)
                .setCallsMax(1);
        assertThat(a.read(page).getUnresolvedList())
                .containsExactly(a.unresolved(b).get(1));
    }

    @Test
    void anOperatorRetriesOrDropsAnUnresolvedCallOnce() {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        small.send(b, "one", "two");
        small.calls(b).forEach(call -> small.submit("$Reply", reply(call, b.receive(call)), THROW));
        Calls.Resolve retry = Calls.Resolve.newBuilder()
                .setPeer("b")
                .setStream(small.history())
                .setNumber(1)
                .setOutcome(Calls.Outcome.newBuilder().setCode(Code.ABORTED.number()))
                .build();
        assertThat(small.command(context -> context.send("b", "Run", note("")))
                        .reply()
                        .code())
                .as("they count as backlog")
                .isEqualTo(Code.RESOURCE_EXHAUSTED);

        assertThat(small.submit("$Resolve", retry, REJECT).reply().message()).isEqualTo("no such account");
        assertThat(small.submit("$Resolve", retry, THROW).reply().code()).isEqualTo(Code.INTERNAL);
        assertThat(small.driver.failInput("$Resolve", retry).reply().code()).isEqualTo(Code.INTERNAL);
        assertThat(small.driver.submit("$Resolve", retry).reply().code()).isNull();
        assertThat(small.driver.submit("$Resolve", retry).reply().message()).startsWith("no such unresolved call");
        small.driver.submit(
                "$Resolve", retry.toBuilder().setNumber(2).setDrop(true).build());

        assertThat(small.diary()).as("with the stored outcome").containsExactly("one is done at dsfm:b");
        assertThat(small.pair(b).getUnresolvedCalls()).isZero();
    }

    @Test
    void onlyHandlersAreMeasuredUnderTheirOwnNames() {
        a.send(a, "one", "two");
        List<String> measured = new ArrayList<>();
        MachineInternals.of(a.driver.machine)
                .internalCapability(MeasuredService.class)
                .orElseThrow()
                .reportTo(new CallRecorder() {
                    @Override
                    public long nanoTime() {
                        return 0;
                    }

                    @Override
                    public void onInput(InputContext context, String method, String code, long durationNanos) {
                        measured.add(method + " " + code);
                    }

                    @Override
                    public void onQuery(String caller, String method, String code, long durationNanos) {
                        measured.add(method);
                    }
                });

        List<Calls.Call> calls = a.calls(a);
        a.submit("$Call", calls.get(0), REJECT);
        a.driver.failInput("$Call", calls.get(1));
        a.carry(a, calls.get(0));

        assertThat(measured).containsExactly("Run NOT_FOUND", "Run INTERNAL", "reply:probe.Note ");
    }

    private Calls.Call sendOne() {
        a.send(b, "one");
        return a.calls(b).get(0);
    }

    private long keptReplies() {
        return b.pair(a).getReceived(0).getKeptReplies();
    }
}
