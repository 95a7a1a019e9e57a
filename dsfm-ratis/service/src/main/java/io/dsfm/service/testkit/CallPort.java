package io.dsfm.service.testkit;

import com.google.protobuf.ByteString;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Does for one machine what a leader does for its group: it founds it, and delivers its calls with the inputs of
 * {@code calls.proto}, one at a time. It keeps no state, so it follows restores and rollbacks.
 *
 * <p>Failure: a call that would wait for an operator is an {@link AssertionError}.
 */
final class CallPort {

    /** A pair as its sender sees it, with some of its pending calls. */
    private record Pair(long ownHistory, long peerHistory, List<Item> items) {}

    /** Of a receiver that the test plays. */
    private static final long ABSENT_RECEIVER_HISTORY = 1;

    private static final byte[] EMPTY = {};

    final String name;
    private final Function<byte[], Reply> inputs;
    private final Function<byte[], Reply> queries;

    CallPort(String name, Function<byte[], Reply> inputs, Function<byte[], Reply> queries) {
        this.name = name;
        this.inputs = inputs;
        this.queries = queries;
    }

    /** Founds and opens a shard. Each shard's group id is its name. */
    void foundAsShard(List<String> shards) {
        found(shards);
        var unused = submit("$Open", withStrings(new FieldWriter(), 1, shards));
    }

    /** Returns the service's {@code Route}s. */
    List<Fields> routes() {
        return query("$Describe", EMPTY).messages(3);
    }

    /** Returns the receivers of the pending calls. */
    List<String> peers() {
        return query("$Outbox", EMPTY).messages(3).stream()
                .filter(pair -> pair.number(6) > 0)
                .map(pair -> pair.string(1).isEmpty() ? name : pair.string(1))
                .toList();
    }

    /** Returns the pending calls to a peer, oldest first. {@code receiver} is null if the test has no such group. */
    List<PendingCall> pendingCalls(String peer, @Nullable CallPort receiver) {
        ensureFounded();
        List<PendingCall> calls = new ArrayList<>();
        List<Item> page = read(peer, 0, 0, Integer.MAX_VALUE).items();
        while (!page.isEmpty()) {
            Item last = page.get(page.size() - 1);
            long executedThrough = receiver == null ? 0 : receiver.receivedThrough(name, last.stream());
            page.forEach(item -> calls.add(new PendingCall(
                    name, peer, item.method(), ByteString.copyFrom(item.request()), item.number() <= executedThrough)));
            page = read(peer, last.stream(), last.number(), Integer.MAX_VALUE).items();
        }
        return calls;
    }

    /**
     * Lets a receiver execute the first call that it lacks. Returns false if there is none, or if it must wait for an index.
     *
     * @param denial why the call is denied instead, or empty
     */
    boolean tryCall(CallPort receiver, String denial) {
        ensureFounded();
        receiver.ensureFounded();
        Pair pair = read(receiver.name, 0, 0, 1);
        if (pair.items().isEmpty()) {
            return false;
        }
        Item oldest = pair.items().get(0);
        if (pair.peerHistory() == 0) {
            Item greeting = new Item(oldest.stream(), 0, "", EMPTY);
            var unused = passOn(receiver.name, pair, greeting, call(receiver, pair, greeting, 0, ""));
        }
        Pair next = read(receiver.name, oldest.stream(), receiver.receivedThrough(name, oldest.stream()), 1);
        return !next.items().isEmpty()
                && call(receiver, next, next.items().get(0), oldest.number() - 1, denial)
                                .kind()
                        == Receipt.Kind.DONE;
    }

    /** Handles the reply to the oldest call, if the receiver has executed it. As after a failover, it asks for it again. */
    boolean tryReply(CallPort receiver) {
        Pair pair = read(receiver.name, 0, 0, 1);
        if (pair.items().isEmpty()) {
            return false;
        }
        Item oldest = pair.items().get(0);
        return oldest.number() <= receiver.receivedThrough(name, oldest.stream())
                && passOn(receiver.name, pair, oldest, call(receiver, pair, oldest, oldest.number() - 1, ""));
    }

    /** Handles an outcome of the oldest call to a group that the test plays. Returns false if there is no call. */
    boolean tryReply(String peer, EncodedOutcome outcome) {
        ensureFounded();
        Pair pair = read(peer, 0, 0, 1);
        if (pair.items().isEmpty()) {
            return false;
        }
        Item oldest = pair.items().get(0);
        Receipt receipt = new Receipt(
                Receipt.Kind.DONE,
                ABSENT_RECEIVER_HISTORY,
                oldest.number(),
                outcome,
                "",
                oldest.method(),
                oldest.stream());
        return passOn(peer, pair, oldest, receipt);
    }

    private Receipt call(CallPort receiver, Pair pair, Item item, long settledThrough, String denial) {
        Call call = new Call(name, receiver.name, pair.ownHistory(), pair.peerHistory(), item, settledThrough, denial);
        return Receipt.read(receiver.submit(Call.NAME, call.encode()));
    }

    private boolean passOn(String peer, Pair pair, Item item, Receipt receipt) {
        Receipt result =
                Receipt.read(submit(CallReply.NAME, new CallReply(peer, pair.ownHistory(), item, receipt).encode()));
        if (result.detail().startsWith(Receipt.UNRESOLVED)) {
            throw new AssertionError(
                    "an @OnReply handler has thrown a rejection, so the call would wait for an operator: " + "method="
                            + item.method() + ", " + result.detail());
        }
        return result.kind() == Receipt.Kind.DONE;
    }

    private long receivedThrough(String sender, long stream) {
        return pairWith(sender, outbox(sender, 0, 0, 0)).messages(5).stream()
                .filter(received -> received.fixed(1) == stream)
                .mapToLong(received -> received.number(2))
                .findFirst()
                .orElse(0);
    }

    private Pair read(String peer, long stream, long after, int callsMax) {
        Fields pairs = outbox(peer, stream, after, callsMax);
        Fields pair = pairWith(peer, pairs);
        return new Pair(
                pairs.fixed(2),
                pair.fixed(2),
                pair.messages(10).stream().map(Item::read).toList());
    }

    private Fields outbox(String peer, long stream, long after, int callsMax) {
        byte[] read = new FieldWriter()
                .string(1, peer)
                .fixed(2, stream)
                .number(3, after)
                .number(4, callsMax)
                .toBytes();
        return query("$Outbox", new FieldWriter().element(1, read).toBytes());
    }

    private static Fields pairWith(String peer, Fields pairs) {
        return pairs.messages(3).stream()
                .filter(pair -> pair.string(1).equals(peer))
                .findFirst()
                .orElse(Fields.of(EMPTY));
    }

    /** As in a group, this waits for the first call, so a service without calls gets no extra input. */
    private void ensureFounded() {
        if (query("$Outbox", EMPTY).string(1).isEmpty()) {
            found(List.of());
        }
    }

    private void found(List<String> shards) {
        var unused =
                submit("$Found", withStrings(new FieldWriter().string(1, name).string(2, name), 3, shards));
    }

    private static byte[] withStrings(FieldWriter out, int number, List<String> values) {
        values.forEach(value -> out.element(number, value.getBytes(StandardCharsets.UTF_8)));
        return out.toBytes();
    }

    private Fields submit(String input, byte[] body) {
        return responseOf(inputs.apply(new Envelope(input, body).encode()));
    }

    private Fields query(String query, byte[] body) {
        return responseOf(queries.apply(new Envelope(query, body).encode()));
    }

    private Fields responseOf(Reply reply) {
        if (reply.code() != null) {
            throw new IllegalArgumentException(
                    "the group rejected " + reply.method() + ": group=" + name + ", cause=" + reply.message());
        }
        return Fields.of(reply.response());
    }
}
