package io.dsfm.ratis.node.calls;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.dsfm.ratis.node.calls.Routes.Failure;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Calls.Receipt;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the calls to one peer, and brings their replies back.
 *
 * <pre>
 * not greeted  -- the peer accepts a greeting, and the outbox has its history id -->  sending
 * sending      -- a request fails, or a receipt has no outcome -->                    draining
 * draining     -- every request has been answered -->                                 not greeted, after a backoff
 * </pre>
 *
 * <p>After a failure it starts again with the oldest call that is not settled, since both services recognize duplicates. A pair
 * without work also greets: at first, once it has fallen idle, so that the peer discards its kept replies, and then rarely, so
 * that both sides notice a restore.
 *
 * <p>Threading: one thread.
 */
final class Delivery {

    /** The most calls between the outbox and the commit of their replies. */
    static final int WINDOW_CALLS = 2_048;
    /** No further calls are sent while the requests in the window have this size, or its responses are expected to. */
    static final long WINDOW_BYTES = 2 << 20;
    /** The size that a response is expected to have before the first one has arrived. */
    static final int FIRST_RESPONSE_BYTES = 8 << 10;

    static final long RETRY_NANOS_MIN = MILLISECONDS.toNanos(20);
    static final long RETRY_NANOS_MAX = SECONDS.toNanos(2);
    /** How long a pair must be without calls to count as idle. */
    static final long IDLE_NANOS = SECONDS.toNanos(1);

    static final long GREETING_INTERVAL_NANOS = SECONDS.toNanos(60);

    /** The detail of a greeting's receipt, if the peer has not yet discarded all settled replies. */
    private static final String MORE = "more";

    /** A call whose receipt has not been passed on. */
    private static final class Sent {
        final Calls.Item item;

        @Nullable
        Receipt receipt;

        @Nullable
        Failure failure;

        Sent(Calls.Item item) {
            this.item = item;
        }
    }

    private final String peer;
    private final Sender sender;
    private final boolean hasAddress;
    private final Routes routes;
    private final LongSupplier nanoClock;
    private final Streams streams = new Streams();
    private final ArrayDeque<Sent> window = new ArrayDeque<>();
    /** Why a permission has denied each of these calls, which are sent again to be rejected by the peer. */
    private final Map<Calls.Item, String> denials = new HashMap<>();

    /** As last read. */
    private Calls.Pair pair = Calls.Pair.getDefaultInstance();
    /** The history id with which the peer has accepted a greeting; 0 if it has not. */
    private long greetedHistory;
    /** The requests in flight, to both groups. */
    private int unanswered;

    private int windowCalls;
    private long windowBytes;
    /** The largest recent response. It shrinks by a sixteenth with each smaller one. */
    private int responseBytes = FIRST_RESPONSE_BYTES;

    private boolean isDraining;
    /** After a call has failed, only one is in flight, so that a peer that keeps failing it does not log a whole window each time. */
    private boolean isProbing;

    private String problem = "";
    private long backoffNanos;
    private long failedNanos;
    private long lastCallNanos;
    /** When to greet, if there is no work. */
    private long greetingNanos;

    Delivery(String peer, Sender sender, Routes routes, LongSupplier nanoClock) {
        this.peer = peer;
        this.sender = sender;
        this.routes = routes;
        this.nanoClock = nanoClock;
        hasAddress = peer.equals(sender.name()) || routes.hasAddress(peer);
        greetingNanos = nanoClock.getAsLong();
        failedNanos = greetingNanos;
        lastCallNanos = greetingNanos - IDLE_NANOS;
    }

    /** Takes a committed state of the pair, and sends the calls in it that are next. */
    void onRead(Calls.Pair read) {
        if (read.getStopped().isEmpty() != pair.getStopped().isEmpty()) {
            greetAgain();
        }
        pair = read.toBuilder().clearItems().build();
        streams.onRead(read.getSentList());
        for (Calls.Item item : read.getItemsList()) {
            // The read may have begun before a failure, or before the stream was settled.
            if (room() > 0 && streams.tryTake(item)) {
                send(item);
            }
        }
    }

    /**
     * The outbox has left this pair out, so it runs, and has no pending or unresolved calls. That settles nothing: a slower
     * instance may have answered, from a state before the calls were made.
     */
    void onUnlisted() {
        if (pair.getPendingCalls() > 0 || pair.getUnresolvedCalls() > 0 || isStopped()) {
            onRead(Calls.Pair.newBuilder().setPeerHistory(pair.getPeerHistory()).build());
        }
    }

    /** Returns what to read for this pair; null if it can send nothing, or is unlikely to have calls. */
    Calls.OutboxRequest.@Nullable Read nextRead(long nowNanos) {
        int room = room();
        Streams.Stream stream = streams.current();
        if (room == 0 || stream == null || !streams.hasPending() && nowNanos - lastCallNanos >= IDLE_NANOS) {
            return null;
        }
        return Calls.OutboxRequest.Read.newBuilder()
                .setPeer(peer)
                .setStream(stream.id)
                .setAfter(stream.takenThrough)
                .setCallsMax(room)
                .build();
    }

    /** Whether the outbox is known to have calls that could be sent now. */
    boolean hasUnreadCalls() {
        return room() > 0 && streams.hasUntaken();
    }

    /** Greets the peer if that is due. Returns how long this may wait, unless an answer arrives. */
    long doWork(long nowNanos) {
        if (unanswered > 0 || !hasAddress) {
            return Long.MAX_VALUE;
        }
        long waitNanos = hasWork() && greetedHistory == 0
                ? failedNanos + Math.min(backoffNanos, RETRY_NANOS_MAX) - nowNanos
                : greetingNanos - nowNanos;
        if (waitNanos > 0) {
            return waitNanos;
        }
        greet();
        return Long.MAX_VALUE;
    }

    PairStatus status() {
        String waiting = hasAddress ? problem : "the group has no address; list it under 'calls' in the nodes' files";
        return status(pair, peer, hasAddress, waiting);
    }

    static PairStatus status(Calls.Pair pair, String peer, boolean hasAddress, String waiting) {
        boolean waits = pair.getPendingCalls() > 0 && pair.getStopped().isEmpty();
        return new PairStatus(
                peer,
                hasAddress,
                pair.getPendingCalls(),
                pair.getPendingBytes(),
                pair.getOldestNanos(),
                pair.getUnresolvedCalls(),
                pair.getStopped(),
                waits ? waiting : "");
    }

    private boolean isStopped() {
        return !pair.getStopped().isEmpty();
    }

    private boolean hasWork() {
        return !isStopped() && streams.hasPending();
    }

    /** How many more calls may be sent now. */
    private int room() {
        boolean isGreeted = greetedHistory != 0 && greetedHistory == pair.getPeerHistory();
        if (!isGreeted || isDraining || isStopped() || windowBytes >= WINDOW_BYTES) {
            return 0;
        }
        int callsMax = (int) Math.min(WINDOW_CALLS, 1 + (WINDOW_BYTES - 1) / responseBytes);
        return Math.max(0, (isProbing ? 1 : callsMax) - windowCalls);
    }

    private void greetAgain() {
        greetedHistory = 0;
        backoffNanos = 0;
        greetingNanos = nanoClock.getAsLong();
    }

    private void greet() {
        Streams.Stream stream = streams.toReport();
        long settled = stream == null ? 0 : stream.settledThrough;
        Calls.Item item = Calls.Item.newBuilder()
                .setStream(stream == null ? sender.history() : stream.id)
                .build();
        unanswered++;
        routes.call(call(item, settled).build(), (receipt, failure) -> {
            if (receipt == null) {
                fail(failure.message());
            } else {
                onGreeted(item, settled, receipt);
            }
            onAnswered();
        });
    }

    private void onGreeted(Calls.Item greeting, long settled, Receipt receipt) {
        long history = receipt.getReceiverHistory();
        if (history != 0 && history != pair.getPeerHistory() && !isStopped()) {
            passOn(greeting, receipt); // the service records the id, or stops the pair
        }
        if (receipt.getKind() != Receipt.Kind.DONE || history == 0) {
            fail(explain(receipt));
            if (receipt.getKind() == Receipt.Kind.STOPPED) {
                backoffNanos = GREETING_INTERVAL_NANOS; // only an operator can change that
                greetingNanos = failedNanos + backoffNanos;
            }
            return;
        }
        greetedHistory = history;
        if (!receipt.getDetail().equals(MORE)) {
            streams.onReported(greeting.getStream(), settled);
        }
        if (!hasWork()) {
            onSuccess();
        }
        greetingNanos = nanoClock.getAsLong() + (streams.hasUnreported() ? RETRY_NANOS_MIN : GREETING_INTERVAL_NANOS);
    }

    private Calls.Call.Builder call(Calls.Item item, long settledThrough) {
        return Calls.Call.newBuilder()
                .setFrom(sender.name())
                .setFromGroup(sender.group().equals(sender.name()) ? "" : sender.group())
                .setTo(peer)
                .setSenderHistory(sender.history())
                .setReceiverHistory(pair.getPeerHistory())
                .setItem(item)
                .setSettledThrough(settledThrough);
    }

    private void send(Calls.Item item) {
        Calls.Call.Builder call = call(item, streams.settledThrough(item.getStream()));
        if (!denials.isEmpty()) {
            call.setDenial(denials.getOrDefault(item, ""));
        }
        Sent sent = new Sent(item);
        window.add(sent);
        windowCalls++;
        windowBytes += item.getRequest().size();
        unanswered++;
        boolean hasDenial = !call.getDenial().isEmpty();
        routes.call(call.build(), (receipt, failure) -> onReceipt(sent, hasDenial, receipt, failure));
    }

    private void onReceipt(Sent sent, boolean hadDenial, @Nullable Receipt receipt, @Nullable Failure failure) {
        sent.receipt = receipt;
        sent.failure = failure;
        if (failure != null && failure.kind() == Failure.Kind.DENIED) {
            if (hadDenial) {
                // It is not the method that is denied, but the session.
                sent.failure = new Failure(Failure.Kind.OTHER, failure.message());
            } else if (greetedHistory != 0) {
                denials.put(sent.item, failure.message());
            }
        }
        passOnInOrder();
        onAnswered();
    }

    /** The service accepts only the reply to its oldest call, and a resent request may be answered after a later one. */
    private void passOnInOrder() {
        for (Sent next = window.peek(); next != null; next = window.peek()) {
            if (next.failure != null && next.failure.kind() == Failure.Kind.DENIED) {
                drain();
            } else if (next.failure != null) {
                fail(next.failure.message());
            } else if (next.receipt == null) {
                return;
            } else if (hasOutcome(next.receipt)) {
                window.remove();
                responseBytes =
                        Math.max(next.receipt.getOutcome().getResponse().size(), responseBytes - responseBytes / 16);
                passOn(next.item, next.receipt);
            } else {
                fail(explain(next.receipt));
            }
        }
    }

    private static boolean hasOutcome(Receipt receipt) {
        return receipt.getKind() == Receipt.Kind.DONE || receipt.getKind() == Receipt.Kind.FORGOTTEN;
    }

    private void passOn(Calls.Item item, Receipt receipt) {
        Calls.Reply reply = Calls.Reply.newBuilder()
                .setPeer(peer)
                .setSenderHistory(sender.history())
                .setItem(item)
                .setReceipt(receipt)
                .build();
        unanswered++;
        routes.reply(reply, (own, failure) -> {
            if (own == null) {
                fail("this group has not accepted a reply: " + failure.message());
            } else if (item.getNumber() != 0) {
                onReplied(item, own);
            } else if (own.getKind() != Receipt.Kind.DONE) {
                fail("this group has not accepted the other's history id: " + own.getDetail());
            }
            onAnswered();
        });
    }

    private void onReplied(Calls.Item item, Receipt own) {
        if (own.getReceivedThrough() < item.getNumber()) {
            fail("this group cannot handle the reply yet: " + own.getDetail());
            return;
        }
        streams.onSettled(item.getStream(), own.getReceivedThrough());
        windowCalls--;
        windowBytes -= item.getRequest().size();
        if (!denials.isEmpty()) {
            denials.remove(item);
        }
        if (!isDraining) {
            onSuccess();
            lastCallNanos = nanoClock.getAsLong();
            greetingNanos = lastCallNanos + IDLE_NANOS;
        }
    }

    private void onSuccess() {
        problem = "";
        backoffNanos = 0;
        isProbing = false;
    }

    private static String explain(Receipt receipt) {
        String what = receipt.getKind() == Receipt.Kind.STOPPED
                ? "the other group has stopped the pair; see 'dsfm calls'"
                : "the other group cannot execute the call yet";
        return receipt.getDetail().isEmpty() ? what : what + ": " + receipt.getDetail();
    }

    private void fail(String why) {
        boolean isConsequence = isDraining && greetedHistory == 0;
        greetedHistory = 0;
        denials.clear(); // the permissions may change before the next attempt
        drain();
        if (!isConsequence) {
            problem = why;
            isProbing |= windowCalls > 0;
            backoffNanos = Math.min(Math.max(RETRY_NANOS_MIN, 2 * backoffNanos), GREETING_INTERVAL_NANOS);
            failedNanos = nanoClock.getAsLong();
            greetingNanos = failedNanos + backoffNanos;
        }
    }

    private void drain() {
        isDraining = true;
        window.clear();
    }

    private void onAnswered() {
        unanswered--;
        if (unanswered == 0 && isDraining) {
            isDraining = false;
            windowCalls = 0;
            windowBytes = 0;
            streams.rewind();
        }
    }
}
