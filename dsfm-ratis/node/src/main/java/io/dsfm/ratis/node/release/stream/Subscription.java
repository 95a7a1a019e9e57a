package io.dsfm.ratis.node.release.stream;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.network.access.FairShare;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.statemachine.Recipient;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber's position in the result stream. Results are read from the store only within the subscriber's credit,
 * so a slow subscriber uses no memory. It either {@linkplain #serve reads} them by itself, or is {@linkplain #offer offered} them.
 *
 * <p>Threading: the stream thread, except for {@link #redirect}. The lock orders the calls of the sink, and is never held for I/O.
 *
 * <p>Invariants: every result below {@code next} was sent or filtered out, or is in the batch.
 */
final class Subscription {

    /** A batch ends once it reaches this size. */
    private static final int BATCH_BYTES = 64 << 10;
    /** The maximum bytes scanned per turn, so that a selective filter does not starve other subscribers. */
    private static final int SCANNED_BYTES = 1 << 20;
    /** How often to report progress to a subscriber whose filter matches nothing while it catches up. */
    private static final long PROGRESS_NANOS = 200_000_000L;

    private final long id;
    private final StreamSink sink;
    private final StreamView view;
    private final String owner;
    private final long stallNanos;
    /** The subscriber's chain digest before its first result; null if it gave none or once it has been checked. */
    private @Nullable Long previousChain;

    private long next;
    /** The chain digest at {@code next - 1}, valid after the first read. */
    private long chain;

    /** The records that the next delivery will send, or null. */
    private ByteString.@Nullable Output batch;

    private long creditBytes;
    /** The last sequence up to which progress has been reported to the subscriber. */
    private long reportedThrough;

    private long reportedNanos;
    /** When results began waiting for credit, if {@code isWaiting}. */
    private long waitingNanos;

    private boolean isWaiting;
    private volatile boolean isEnded;

    /** Starts at sequence {@code next}, and ends if results wait for credit for {@code stallNanos}. */
    Subscription(
            long id,
            StreamSink sink,
            StreamView view,
            long next,
            @Nullable Long previousChain,
            long creditBytes,
            long stallNanos) {
        this.id = id;
        this.sink = sink;
        this.view = view;
        Recipient recipient = view.filter().recipient();
        this.owner = FairShare.ownerOf(sink.subscriber(), recipient == null ? "" : recipient.caller());
        this.next = next;
        this.previousChain = previousChain;
        this.creditBytes = creditBytes;
        this.stallNanos = stallNanos;
        this.reportedThrough = next - 1;
    }

    long id() {
        return id;
    }

    StreamSink sink() {
        return sink;
    }

    StreamView view() {
        return view;
    }

    /** Returns whose {@linkplain FairShare share} this subscription counts against. */
    String owner() {
        return owner;
    }

    long next() {
        return next;
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Whether the subscriber's previous chain digest needs no further check. */
    boolean isChecked() {
        return previousChain == null;
    }

    boolean isOfRecipient() {
        return view.isOfRecipient();
    }

    boolean hasPassed(long sequence) {
        return next > sequence;
    }

    void credit(long bytes, long maxBytes) {
        creditBytes = Math.min(creditBytes + bytes, maxBytes);
        isWaiting = false; // the subscriber is reading
    }

    /** Confirms the subscription to the subscriber. */
    synchronized void begin(ResultStore store) {
        if (isEnded) {
            return;
        }
        sink.onSubscribed(Subscribed.newBuilder()
                .setSubscriptionId(id)
                .setFirstSequence(next)
                .setOldestSequence(store.oldest())
                .setNewestSequence(store.last())
                .build());
    }

    /** Reads and sends results, up to a limit per call. The subscription may end. */
    void serve(ResultStore store, long nowNanos) {
        if (isEnded || !checkPrevious(store)) {
            return;
        }
        if (next > store.last()) {
            isWaiting = false;
        } else if (!store.isRetained(next)) {
            endAtGap(store, nowNanos);
        } else if (creditBytes <= 0) {
            endIfStalled(store, nowNanos);
        } else {
            isWaiting = false;
            if (!trySend(store, nowNanos)) {
                endAtGap(store, nowNanos);
            }
        }
    }

    /** From now on, results are offered. */
    void onCaughtUp(long nowNanos) {
        isWaiting = false;
        flush(nowNanos);
    }

    enum Offer {
        /** The result is sent by the next {@link Subscription#flush}, if not before. */
        TAKEN,
        /** The filter does not pass the result. */
        UNWANTED,
        /** The subscription has not moved, and has to read the result once it has credit. */
        NO_CREDIT
    }

    /** Offers a result at or after {@link #next()}. The filter must pass none in between. */
    Offer offer(byte[] record, long nowNanos) {
        byte[] wanted = view.apply(record);
        if (wanted != null && creditBytes <= 0) {
            return Offer.NO_CREDIT;
        }
        skipThrough(record);
        if (wanted == null) {
            return Offer.UNWANTED;
        }
        if (addToBatch(wanted) >= BATCH_BYTES) {
            flush(nowNanos);
        }
        return Offer.TAKEN;
    }

    /** Moves past a result, unless it already has. */
    void skipThrough(byte[] record) {
        long sequence = ResultCodec.sequence(record);
        if (sequence >= next) {
            next = sequence + 1;
            chain = view.digest(record);
        }
    }

    /** Returns the batch's new size. */
    private int addToBatch(byte[] wanted) {
        if (batch == null) {
            batch = ByteString.newOutput();
        }
        creditBytes -= wanted.length;
        batch.write(wanted, 0, wanted.length);
        return batch.size();
    }

    private void endAtGap(ResultStore store, long nowNanos) {
        flush(nowNanos); // or it would come back for the results that were filtered out
        MissingResult missing = MissingResult.at(next, store);
        end(missing.reason(), next, missing.nextRetained(), missing.detail());
    }

    private void endIfStalled(ResultStore store, long nowNanos) {
        if (!isWaiting) {
            isWaiting = true;
            waitingNanos = nowNanos;
        } else if (nowNanos - waitingNanos > stallNanos) {
            end(
                    StreamEndReason.STREAM_TOO_SLOW,
                    store,
                    "subscriber reads too slowly: waitingMillis=" + (nowNanos - waitingNanos) / 1_000_000 + ", behind="
                            + (store.last() - next + 1));
        }
    }

    /**
     * Compares the subscriber's chain digest with this node's as soon as possible; returns false and ends the
     * subscription if they differ, or if a revocation could go unnoticed.
     */
    private boolean checkPrevious(ResultStore store) {
        if (previousChain == null || store.last() < next - 1) {
            return true;
        }
        if (endIfUncheckable(store)) {
            return false;
        }
        Long chain = view.digestAt(store, next - 1);
        boolean isSame = chain == null || chain.equals(previousChain);
        if (!isSame) {
            end(
                    StreamEndReason.STREAM_CONTRADICTED,
                    store,
                    "the subscriber's earlier results differ from this node's: sequence=" + (next - 1)
                            + ", chainDigest=" + Long.toHexString(previousChain) + ", here=" + Long.toHexString(chain));
        }
        previousChain = null;
        return isSame;
    }

    /** Ends the subscription, and returns true, if its last result may have been revoked and is no longer retained. */
    boolean endIfUncheckable(ResultStore store) {
        long previous = next - 1;
        boolean isInDoubt = previousChain != null && previous <= store.last() && view.mayBeRevoked(previous);
        if (!isInDoubt || view.digestAt(store, previous) != null) {
            return false;
        }
        boolean mayReturn = !store.isRetained(previous) && !store.isLost(previous);
        end(
                mayReturn ? StreamEndReason.STREAM_TOO_MANY : StreamEndReason.STREAM_TOO_OLD,
                store,
                "the subscriber's last result is no longer retained, and may have been revoked: sequence=" + previous);
        return true;
    }

    /** Returns false if the next result cannot be read. */
    private boolean trySend(ResultStore store, long nowNanos) {
        long[] scannedBytes = {0};
        boolean isRead = store.read(next, record -> {
            byte[] wanted = view.apply(record);
            scannedBytes[0] += record.length;
            skipThrough(record);
            boolean isFull = wanted != null && addToBatch(wanted) >= BATCH_BYTES;
            return creditBytes > 0 && !isFull && scannedBytes[0] < SCANNED_BYTES;
        });
        if (batch != null || nowNanos - reportedNanos > PROGRESS_NANOS) {
            flush(nowNanos);
        }
        return isRead;
    }

    /** Sends the batch and the position, unless the subscriber already knows that position. */
    synchronized void flush(long nowNanos) {
        ByteString records = batch == null ? ByteString.EMPTY : batch.toByteString();
        batch = null;
        if (isEnded || next - 1 <= reportedThrough) {
            return;
        }
        reportedThrough = next - 1;
        reportedNanos = nowNanos;
        sink.onResults(id, records, reportedThrough, chain);
    }

    /** Redirects the subscriber if the store has nothing more for it. */
    void redirectIfAtEnd(ResultStore store, String detail, long nowNanos) {
        if (next > store.last()) {
            flush(nowNanos); // or it would come back for the results that were filtered out
            redirect(store.oldest(), detail);
        }
    }

    /** Ends with the reason that makes a client of any version try another node. Any thread. */
    synchronized void redirect(long oldestSequence, String detail) {
        end(StreamEndReason.STREAM_TOO_MANY, reportedThrough + 1, oldestSequence, detail);
    }

    void end(StreamEndReason reason, ResultStore store, String detail) {
        end(reason, next, store.oldest(), detail);
    }

    private synchronized void end(StreamEndReason reason, long resumeSequence, long oldestSequence, String detail) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        sink.onEnded(StreamEnded.newBuilder()
                .setSubscriptionId(id)
                .setReason(reason)
                .setResumeSequence(resumeSequence)
                .setOldestSequence(oldestSequence)
                .setDetail(detail)
                .build());
    }
}
