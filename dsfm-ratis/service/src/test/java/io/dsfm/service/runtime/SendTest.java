package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.alarm;
import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.proto.Calls;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.Services;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a handler may send, and how the outbox shows it. */
final class SendTest {

    private final TellerGroup a = TellerGroup.founded("a");
    private final TellerGroup b = TellerGroup.founded("b");

    @Test
    void aSendIsUndoneWithItsTransaction() {
        long digest = a.driver.digest();

        Driver.Output output = a.command(context -> {
            context.send("b", "Run", note("one"));
            throw new Rejection(Code.ABORTED, "no");
        });

        assertThat(output.timers).isEmpty();
        assertThat(a.driver.digest()).isEqualTo(digest);
    }

    @Test
    void aServiceWithoutCallsHasNoRowsForThemEvenAfterARestore() throws IOException {
        TellerGroup plain = new TellerGroup("plain", Teller.First.class);
        plain.command(Teller.NOTHING);
        plain.restore(plain.driver.snapshot());

        assertThat(plain.outbox(Calls.OutboxRequest.newBuilder().setAll(true)))
                .isEqualTo(Calls.Pairs.getDefaultInstance());
        assertThat(((ServiceMachine) plain.driver.machine)
                        .sharedState()
                        .summary()
                        .rowCounts())
                .containsOnlyKeys("$ids", "diary");
    }

    @Test
    void variantsThatSendDifferentCallsHaveDifferentOutputs() {
        List<Teller.Script> scripts = List.of(
                Teller.NOTHING,
                context -> context.send("b", "Run", note("one")),
                context -> context.send("c", "Run", note("one")),
                context -> context.send("b", "Read", alarm("three")),
                context -> context.send("b", "Run", alarm("three")),
                context -> context.send("b", "Run", note("two")),
                context -> List.of("one", "two").forEach(text -> context.send("b", "Run", note(text))),
                context -> List.of("two", "one").forEach(text -> context.send("b", "Run", note(text))));

        List<Driver.Output> outputs = scripts.stream().map(a::command).toList();

        assertThat(outputs).extracting(output -> output.timers).doesNotHaveDuplicates();
        assertThat(outputs).allMatch(output -> output.events.isEmpty());
        assertThat(a.command(scripts.get(1)).timers)
                .isEqualTo(outputs.get(1).timers)
                .singleElement()
                .asString()
                .startsWith("cancel -");
    }

    @Test
    void aMistakeFailsTheHandlerAndSaysWhatIsAccepted() {
        assertThat(a.command(context -> context.send("Walk", note(""))).failure)
                .hasMessage("unknown method: name='Walk', accepted: [Run, Read]");
        assertThat(a.command(context -> context.send("Run", alarm(""))).failure)
                .hasMessage("the request has the wrong type: method=Run, type=probe.Alarm, accepted: probe.Note");
        assertThat(a.command(context -> context.send("b", "$Reply", note(""))).failure)
                .hasMessageStartingWith("invalid method: name='$Reply'");
        assertThat(new TellerGroup("c", Teller.WrongOutcome.class)
                        .command(context -> context.send("Run", note("")))
                        .failure)
                .hasMessageContaining("@OnReply handler has the wrong type: method=Run, type=probe.Alarm");
    }

    @Test
    void rejectsAnInvalidGroupAndALargeRequest() {
        assertThat(a.command(context -> context.send("", "Run", note("")))
                        .reply()
                        .code())
                .isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(a.command(context -> context.send("b/n1", "Run", note("")))
                        .reply()
                        .message())
                .startsWith("invalid name of a group: name='b/n1', accepted: ");
        assertThat(a.command(context -> context.send("b", "Run", note("x".repeat(30 * 1024))))
                        .reply()
                        .code())
                .isEqualTo(Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void listsEveryFaultyReplyHandler() {
        assertThatThrownBy(() -> Services.variant(Teller.Faulty.class, "heap"))
                .hasMessageContainingAll(
                        "backlog=0, accepted: from 1",
                        "mistyped: public void noOutcome(Alarm, Context); expected: public void noOutcome(SomeRequest",
                        "mistyped: public void anyOutcome(Alarm, Outcome)",
                        "method Run has several reply handlers: again and onRun");
    }

    @Test
    void aFullBacklogRejectsOnlyTheCallsToItsPeerUntilItHasRoom() {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        small.send(b, "one", "two");

        assertThat(small.command(context -> context.send("b", "Run", note("")))
                        .reply()
                        .toString())
                .contains("RESOURCE_EXHAUSTED: too many calls wait for a group: peer=b, calls=2");
        small.send(a, "other");
        small.carry(b, small.calls(b).get(0));
        small.send(b, "three");
    }

    @Test
    void theBytesOfABacklogAreBoundedAndSoIsAnAnswer() {
        String large = "x".repeat(30_000);
        a.send(b, IntStream.range(0, 2236).mapToObj(i -> large).toArray(String[]::new));

        assertThat(a.command(context -> context.send("b", "Run", note(large)))
                        .reply()
                        .code())
                .isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(a.pair(b).getSerializedSize()).isBetween(1 << 20, (1 << 20) + 31_000);
    }

    @Test
    void aTimerWaitsForRoomAndAReplyHandlerNeedsNone() {
        TellerGroup small = new TellerGroup("small", Teller.Small.class).found();
        small.send(b, "one", "two");
        small.command(context -> context.schedule(Duration.ZERO, alarm("")));
        Teller.Script sendTwo = context -> List.of("3", "4").forEach(text -> context.send("b", "Run", note(text)));

        small.teller().script = sendTwo;
        assertThat(small.driver.fire(1).timers)
                .containsExactly("schedule 1 at " + (small.driver.nowNanos + 1_000_000_000));
        Calls.Call first = small.calls(b).get(0);
        small.submit("$Reply", TellerGroup.reply(first, b.receive(first)), sendTwo);

        assertThat(small.pair(b).getPendingCalls()).isEqualTo(3);
        assertThat(small.driver.fire(1).failure).isNull();
        assertThat(small.diary()).containsExactly("one is done at dsfm:b", "timer");
    }

    @Test
    void theNumberOfPeersIsBounded() {
        a.command(context -> IntStream.range(0, 1024).forEach(i -> context.send("g" + i, "Run", note(""))));

        assertThat(a.command(context -> context.send("b", "Run", note("")))
                        .reply()
                        .message())
                .contains("too many peers: peer=b, accepted: up to 1024");
        assertThat(a.outbox(Calls.OutboxRequest.newBuilder()).getPairsCount()).isEqualTo(1024);
    }

    @Test
    void theOutboxPagesThroughCallsWithAndWithoutAHandlerInOrder() {
        long firstNanos = a.driver.nowNanos;
        a.command(context ->
                IntStream.range(0, 300).forEach(i -> context.send("b", "Run", i % 3 == 0 ? alarm("x") : note("x"))));
        a.driver.nowNanos++;
        a.send(b, "x");
        Calls.OutboxRequest.Read.Builder read =
                Calls.OutboxRequest.Read.newBuilder().setPeer("b").setAfter(10).setCallsMax(200);

        assertThat(a.read(read).getItems(0).getNumber()).as("another stream").isEqualTo(1);
        Calls.Pair pair = a.read(read.setStream(a.history()));
        assertThat(pair.getItemsList())
                .extracting(item -> (int) item.getNumber())
                .isEqualTo(IntStream.rangeClosed(11, 210).boxed().toList());
        assertThat(pair.getPendingCalls()).isEqualTo(301);
        assertThat(pair.getPendingBytes()).isEqualTo(301 * 3);
        assertThat(pair.getOldestNanos()).isEqualTo(firstNanos);
        assertThat(a.read(read.setAfter(Long.MAX_VALUE)).getItemsList()).isEmpty();
    }

    @Test
    void anIdlePairIsListedOnlyOnRequest() {
        a.send(b, "one");
        a.deliver(b);

        assertThat(a.outbox(Calls.OutboxRequest.newBuilder()).getPairsList()).isEmpty();
        assertThat(a.outbox(Calls.OutboxRequest.newBuilder().setAll(true)).getPairsList())
                .extracting(Calls.Pair::getPeer)
                .containsExactly("b");
    }

    @Test
    void callsToTheOwnGroupWaitForItsNameEvenInASnapshot() throws IOException {
        TellerGroup own = new TellerGroup("own", Teller.First.class);
        own.send(own, "by name");
        own.command(context -> context.send("Run", note("before")));
        own.driver.restore(own.driver.snapshot());
        assertThat(own.outbox(Calls.OutboxRequest.newBuilder().setAll(true)).getPairsList())
                .extracting(Calls.Pair::getPeer)
                .contains("");

        own.found().command(context -> context.send("Run", note("after")));
        own.deliver(own);

        assertThat(own.diary())
                .filteredOn(line -> line.endsWith("is done at dsfm:own"))
                .extracting(line -> line.substring(0, 3))
                .containsExactly("by ", "bef", "aft");
        assertThat(own.outbox(Calls.OutboxRequest.newBuilder().setAll(true)).getPairsList())
                .extracting(Calls.Pair::getPeer)
                .containsExactly("own");
    }

    @Test
    void aVersionNeedsTheReplyHandlersThatCallsExpect() throws IOException {
        a.send(b, "one");
        Driver deaf = Driver.of(Teller.Deaf.class, "heap");
        String refusal = "no @OnReply handler for pending or unresolved calls: request=probe.Note, calls=1";

        assertThatThrownBy(() -> deaf.plan(1, a.driver)).hasMessageContaining(refusal);
        assertThatThrownBy(() -> deaf.restore(1, a.driver.snapshot())).hasMessageContaining(refusal);
        a.deliver(b);
        a.upgrade(Teller.Deaf.class);
    }

    @Test
    void pendingCallsAndKeptRepliesSurviveAMigration() throws IOException {
        a.send(b, "one", "two");
        b.receive(a.calls(b).get(0));

        a.upgrade(Teller.Migrating.class);
        b.upgrade(Teller.Migrating.class);
        a.deliver(b);

        assertThat(b.diary()).containsExactly("one from dsfm:a", "migrated", "two from dsfm:a");
        assertThat(a.diary()).containsExactly("migrated", "one is done at dsfm:b", "two is done at dsfm:b");
    }
}
