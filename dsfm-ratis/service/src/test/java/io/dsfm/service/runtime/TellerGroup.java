package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A group with a {@link Teller}, and the steps of its courier. It speaks through the generated classes of {@code calls.proto}, so
 * its tests check the library's own encoding too.
 */
final class TellerGroup {

    private static final long SECOND_NANOS = 1_000_000_000L;

    final String name;
    Driver driver;

    TellerGroup(String name, Class<? extends Teller> service) {
        this.name = name;
        this.driver = Driver.of(service, "heap");
        driver.nowNanos += name.hashCode();
    }

    static TellerGroup founded(String name) {
        return new TellerGroup(name, Teller.First.class).found();
    }

    TellerGroup found() {
        Calls.Found found =
                Calls.Found.newBuilder().setName(name).setGroupId("id").build();
        assertThat(driver.submit("$Found", found).reply().code()).isNull();
        return this;
    }

    Teller teller() {
        return (Teller) ((ServiceMachine) driver.machine).service();
    }

    /** Submits an input, whose handler ends with the script. */
    Driver.Output submit(String method, Message request, Teller.Script script) {
        teller().script = script;
        try {
            return driver.submit(method, request);
        } finally {
            teller().script = Teller.NOTHING;
        }
    }

    Driver.Output command(Teller.Script script) {
        return submit("Run", note("command"), script);
    }

    /** Sends calls of {@code Run}, in one transaction. */
    void send(TellerGroup receiver, String... texts) {
        Driver.Output output =
                command(context -> List.of(texts).forEach(text -> context.send(receiver.name, "Run", note(text))));
        assertThat(output.reply().code()).isNull();
    }

    /** Returns what the handlers of calls, replies and timers have written. */
    List<String> diary() {
        return parse(driver.query("Read", note("")), Note.getDefaultInstance())
                .getText()
                .lines()
                .filter(line -> !line.startsWith("command"))
                .toList();
    }

    Calls.Pairs outbox(Calls.OutboxRequest.Builder request) {
        return parse(driver.query("$Outbox", request.build()), Calls.Pairs.getDefaultInstance());
    }

    long history() {
        return outbox(Calls.OutboxRequest.newBuilder()).getHistory();
    }

    Calls.Pair read(Calls.OutboxRequest.Read.Builder read) {
        return outbox(Calls.OutboxRequest.newBuilder().addReads(read)).getPairsList().stream()
                .filter(pair -> pair.getPeer().equals(read.getPeer()))
                .findAny()
                .orElse(Calls.Pair.getDefaultInstance());
    }

    /** Returns the pair with the pending calls of its oldest stream. */
    Calls.Pair pair(TellerGroup peer) {
        return read(Calls.OutboxRequest.Read.newBuilder().setPeer(peer.name).setCallsMax(Integer.MAX_VALUE));
    }

    List<Calls.Pair.Unresolved> unresolved(TellerGroup peer) {
        return read(Calls.OutboxRequest.Read.newBuilder()
                        .setPeer(peer.name)
                        .setUnresolved(true)
                        .setCallsMax(Integer.MAX_VALUE))
                .getUnresolvedList();
    }

    /** Returns the input that a courier would make of an item now. */
    Calls.Call call(TellerGroup receiver, Calls.Item item) {
        Calls.Pair pair = pair(receiver);
        return Calls.Call.newBuilder()
                .setFrom(name)
                .setTo(receiver.name)
                .setSenderHistory(history())
                .setReceiverHistory(pair.getPeerHistory())
                .setItem(item)
                .setSettledThrough(pair.getSentList().stream()
                        .filter(sent -> sent.getStream() == item.getStream())
                        .mapToLong(Calls.Pair.Sent::getSettledThrough)
                        .sum())
                .build();
    }

    /** Returns the inputs for the pending calls of the oldest stream, after a greeting if that is needed. */
    List<Calls.Call> calls(TellerGroup receiver) {
        if (pair(receiver).getPeerHistory() == 0) {
            greet(receiver);
        }
        return pair(receiver).getItemsList().stream()
                .map(item -> call(receiver, item))
                .toList();
    }

    Calls.Receipt receive(Calls.Call call) {
        return receipt(driver.submit("$Call", call));
    }

    static Calls.Reply reply(Calls.Call call, Calls.Receipt receipt) {
        return Calls.Reply.newBuilder()
                .setPeer(call.getTo())
                .setSenderHistory(call.getSenderHistory())
                .setItem(call.getItem())
                .setReceipt(receipt)
                .build();
    }

    Calls.Receipt passOn(Calls.Call call, Calls.Receipt receipt) {
        return receipt(driver.submit("$Reply", reply(call, receipt)));
    }

    /** Takes a call there and its receipt back, and returns that receipt. */
    Calls.Receipt carry(TellerGroup receiver, Calls.Call call) {
        Calls.Receipt receipt = receiver.receive(call);
        passOn(call, receipt);
        return receipt;
    }

    Calls.Receipt greet(TellerGroup receiver) {
        return carry(
                receiver,
                call(receiver, Calls.Item.newBuilder().setStream(history()).build()));
    }

    /** Carries the pending calls of the oldest stream. */
    void deliver(TellerGroup receiver) {
        calls(receiver).forEach(call -> carry(receiver, call));
    }

    Reply resume(TellerGroup peer, long ownHistory, long peerHistory) {
        Calls.Continue request = Calls.Continue.newBuilder()
                .setPeer(peer.name)
                .setOwnHistory(ownHistory)
                .setPeerHistory(peerHistory)
                .build();
        return driver.submit("$Continue", request).reply();
    }

    void resume(TellerGroup peer) {
        Calls.Pair pair = parse(resume(peer, history(), peer.history()), Calls.Pair.getDefaultInstance());
        assertThat(pair.getStopped()).isEmpty();
    }

    void restore(byte[] backup) throws IOException {
        driver.restore(backup);
        driver.nowNanos += SECOND_NANOS;
        driver.machine.onHistoryLost(driver.nowNanos / 1_000);
    }

    /** Replaces version 1 with another one. */
    void upgrade(Class<? extends Teller> service) throws IOException {
        Driver next = Driver.of(service, "heap");
        next.takeOver(1, driver);
        driver = next;
    }

    static Calls.Receipt receipt(Driver.Output output) {
        return parse(output.reply(), Calls.Receipt.getDefaultInstance());
    }

    /** Also requires the bytes that the generated class would write. */
    @SuppressWarnings("unchecked") // a message's parser returns the message's class
    static <M extends Message> M parse(Reply reply, M prototype) {
        assertThat(reply.code()).as(reply.message()).isNull();
        try {
            M message = (M) prototype.getParserForType().parseFrom(reply.response());
            assertThat(message.toByteString().asReadOnlyByteBuffer()).isEqualTo(ByteBuffer.wrap(reply.response()));
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
