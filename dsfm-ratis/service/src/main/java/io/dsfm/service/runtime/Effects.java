package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Outputs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The events and timer changes of a transaction, held back until it commits. Counts their size as a node does.
 *
 * <p>Sent calls are rows, which variants compare only later. So that they count as output, their fingerprint is published as
 * the cancellation of a timer that cannot exist. That needs no new format, and subscribers do not see it.
 */
final class Effects {

    private static final int EVENT_HEADER_BYTES = 8;
    private static final int SCHEDULED_BYTES = 17;
    private static final int CANCELLED_BYTES = 9;

    private final int bytesMax;
    private final List<Consumer<Outputs>> effects = new ArrayList<>();
    /** Includes what did not fit, so that the call is rejected even if the handler catches the rejection. */
    private long sizeBytes;

    private boolean hasSent;
    private long fingerprint;

    Effects(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    void event(int type, byte[] bytes) {
        add(outputs -> outputs.event(type, bytes), EVENT_HEADER_BYTES + (long) bytes.length);
    }

    void schedule(long timerId, long deadlineNanos) {
        add(outputs -> outputs.scheduleTimer(timerId, deadlineNanos), SCHEDULED_BYTES);
    }

    void cancel(long timerId) {
        add(outputs -> outputs.cancelTimer(timerId), CANCELLED_BYTES);
    }

    void sent(long callHash) {
        if (!hasSent) {
            add(outputs -> outputs.cancelTimer(CallMessages.timerIdOf(fingerprint)), CANCELLED_BYTES);
            hasSent = true;
        }
        fingerprint = Digest64.append(fingerprint, callHash);
    }

    /** Throws a {@link Rejection} unless the effects and a reply of this size fit into one output. */
    void requireRoomFor(int replyBytes) {
        if (sizeBytes + replyBytes > bytesMax) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "the response, events and timer changes of the call are too large: accepted: up to " + bytesMax
                            + " bytes; request less, or raise @Service(outputBytes) and limits.output-bytes");
        }
    }

    void publish(Outputs outputs) {
        for (int i = 0; i < effects.size(); i++) {
            effects.get(i).accept(outputs);
        }
        clear();
    }

    void clear() {
        effects.clear();
        sizeBytes = 0;
        hasSent = false;
        fingerprint = 0;
    }

    private void add(Consumer<Outputs> effect, long bytes) {
        sizeBytes += bytes;
        requireRoomFor(0);
        effects.add(effect);
    }
}
