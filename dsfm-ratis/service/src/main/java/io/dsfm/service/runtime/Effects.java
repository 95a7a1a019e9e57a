package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.SentCall;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.internal.EventCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The events and timer changes of a transaction, held back until it commits. Counts their size as a node does.
 *
 * <p>Sent calls are rows, which variants compare only later. So that they count as output, their fingerprint is published as
 * the cancellation of a timer that cannot exist. The digests in existing logs fix that encoding. Comparisons and reports
 * use the description of the calls, which accompanies the output.
 */
final class Effects {

    private static final int EVENT_HEADER_BYTES = 8;
    private static final int SCHEDULED_BYTES = 17;
    private static final int CANCELLED_BYTES = 9;

    /** An input's calls are described only up to this size, so that they fit into a message of the process protocol. */
    private static final int DESCRIPTION_BYTES_MAX = 8 << 20;

    private final int bytesMax;
    private final List<Consumer<Outputs>> effects = new ArrayList<>();
    /** Includes what did not fit, so that the call is rejected even if the handler catches the rejection. */
    private long sizeBytes;

    private final List<SentCall> calls = new ArrayList<>();
    private boolean acceptsDescriptions = true;

    Effects(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    void event(int type, byte[] bytes) {
        add(outputs -> outputs.event(type, bytes), EVENT_HEADER_BYTES + (long) bytes.length);
    }

    void event(Audience audience, int type, byte[] bytes) {
        long audienceBytes = audience.isEverybody() ? 0 : Integer.BYTES;
        for (Recipient recipient : audience.recipients()) {
            audienceBytes += EventCodec.recipientBytes(recipient.caller());
        }
        add(outputs -> outputs.event(audience, type, bytes), EVENT_HEADER_BYTES + audienceBytes + bytes.length);
    }

    void schedule(long timerId, long deadlineNanos) {
        add(outputs -> outputs.scheduleTimer(timerId, deadlineNanos), SCHEDULED_BYTES);
    }

    void cancel(long timerId) {
        add(outputs -> outputs.cancelTimer(timerId), CANCELLED_BYTES);
    }

    void sent(SentCall call) {
        if (!hasSent()) {
            add(this::publishCalls, CANCELLED_BYTES);
        }
        calls.add(call);
    }

    boolean hasSent() {
        return !calls.isEmpty();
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
        calls.clear();
    }

    private void publishCalls(Outputs outputs) {
        outputs.cancelTimer(SentCall.fingerprint(calls));
        long bytes = 0;
        for (SentCall call : calls) {
            bytes +=
                    call.group().length() + call.method().length() + call.type().length() + call.request().length;
        }
        if (acceptsDescriptions && bytes <= DESCRIPTION_BYTES_MAX) {
            try {
                outputs.describeSentCalls(SentCall.describe(calls));
            } catch (NoSuchMethodError olderNode) {
                acceptsDescriptions = false;
            }
        }
    }

    private void add(Consumer<Outputs> effect, long bytes) {
        sizeBytes += bytes;
        requireRoomFor(0);
        effects.add(effect);
    }
}
