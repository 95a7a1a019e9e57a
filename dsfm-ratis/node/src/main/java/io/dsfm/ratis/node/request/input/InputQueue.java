package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.SubmitReader;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The inputs that wait to be appended. Each is encoded on arrival into the last waiting entry, or into a new one if that
 * is full.
 *
 * <p>Threading: any thread. The lock is taken once per channel read, not per input.
 *
 * <p>Invariants: inputs leave in the order in which they arrived. No waiting entry is empty, and each leaves room for
 * the leader's own inputs within {@code limits.entry-bytes}.
 */
final class InputQueue {

    private static final long PAYLOAD_BYTES_MAX = 64L << 20;

    /** Waiting inputs are still executed once a heap is full, so they must fit into the room that its limit leaves. */
    private static final int HEAP_SHARE_DIVISOR = 32;

    /** Enough for the entry's header and one of each of the leader's own inputs. */
    static final int LEADER_BYTES = 128;

    /** Together, these bound the memory that is kept for reuse after a burst. */
    private static final int SPARES_MAX = 4;

    private static final int SPARE_BYTES_MAX = 1 << 20;

    private final LongSupplier nanoClock;
    private final int inputsMax;
    private final long payloadBytesMax;
    private final int entryInputsMax;
    private final int entryBytesMax;
    private final ArrayDeque<WaitingEntry> entries = new ArrayDeque<>();
    private final ArrayDeque<WaitingEntry> spares = new ArrayDeque<>();
    private long payloadBytes;
    /** The number of waiting inputs. Written under the lock. */
    private volatile int size;
    /** How many of them are new calls. Written under the lock. */
    private volatile int calls;

    InputQueue(NodeConfig.Limits limits, long heapBytes, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        inputsMax = limits.pendingInputs();
        payloadBytesMax = Math.max(limits.inputBytes(), Math.min(PAYLOAD_BYTES_MAX, heapBytes / HEAP_SHARE_DIVISOR));
        entryInputsMax = limits.entryInputs();
        entryBytesMax = limits.entryBytes() - LEADER_BYTES;
    }

    /** Queues the first {@code count} requests, or as many as fit and have {@code callsMax} new calls. Returns their number. */
    synchronized int offer(
            Requests requests, int count, int callsMax, Owner sender, String identity, OutcomeSink sink) {
        int waiting = size;
        int wanted = Math.min(count, inputsMax - waiting);
        int taken = 0;
        int takenCalls = 0;
        SubmitReader request = requests.rewind();
        try {
            while (taken < wanted && request.next() && payloadBytes + request.inputBytes() <= payloadBytesMax) {
                boolean isCall = request.isNewCall();
                if (isCall && takenCalls == callsMax) {
                    break;
                }
                String keyText = request.hasKey() ? request.idempotencyKey() : "";
                RequestKey key = request.hasKey() ? InputPath.key(keyText, request, sink.caller()) : null;
                String caller = request.skip() ? "" : CallerPolicy.callerOf(request.voucher(), identity);
                entryFor(InputBatchCodec.submitBytes(sender, key, keyText, caller, request.inputBytes()))
                        .add(request, sender, key, keyText, caller, sink);
                payloadBytes += request.inputBytes();
                taken++;
                takenCalls += isCall ? 1 : 0;
            }
        } finally {
            size = waiting + taken;
            int before = calls;
            calls = before + takenCalls;
        }
        return taken;
    }

    /** Queues an input without a payload, or returns false if the queue is full. A keep-alive has room of its own. */
    synchronized boolean offer(Input input, @Nullable OutcomeSink sink) {
        int waiting = size;
        if (waiting >= (input instanceof Input.KeepAlive ? 2 * inputsMax : inputsMax)) {
            return false;
        }
        entryFor(InputBatchCodec.sizeBytes(input)).add(input, sink);
        size = waiting + 1;
        return true;
    }

    private WaitingEntry entryFor(int bytes) {
        WaitingEntry last = entries.peekLast();
        if (last == null || last.inputs() == entryInputsMax || last.sizeBytes() + bytes > entryBytesMax) {
            last = spares.isEmpty() ? new WaitingEntry(entryBytesMax) : spares.pop();
            last.queuedNanos = nanoClock.getAsLong();
            entries.add(last);
        }
        return last;
    }

    /** Removes the oldest entry, which the caller passes to {@link #recycle} after use. Returns null if none waits. */
    synchronized @Nullable WaitingEntry poll() {
        WaitingEntry first = entries.poll();
        if (first != null) {
            int waiting = size;
            size = waiting - first.inputs();
            int before = calls;
            calls = before - first.calls();
            payloadBytes -= first.payloadBytes();
        }
        return first;
    }

    synchronized void recycle(WaitingEntry entry) {
        if (spares.size() < SPARES_MAX && entry.capacityBytes() <= SPARE_BYTES_MAX) {
            entry.clear();
            spares.push(entry);
        }
    }

    synchronized long payloadBytes() {
        return payloadBytes;
    }

    synchronized int entries() {
        return entries.size();
    }

    int calls() {
        return calls;
    }

    int size() {
        return size;
    }
}
