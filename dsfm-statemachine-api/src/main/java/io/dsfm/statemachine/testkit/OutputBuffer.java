package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.internal.EventCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * One instance's output for one input: the reply, events and timer operations. It enforces the same rules as a node. A
 * violation throws, and {@link #end} reports it even if the state machine swallowed the exception, unless a fallback
 * has replaced an oversized output.
 */
final class OutputBuffer implements Outputs {

    private static final int NO_REPLY = -1;
    private static final byte SCHEDULE = 1;
    private static final byte CANCEL = 2;
    private static final byte[] NO_CALLS = {};

    private int bytesMax;
    private byte[] reply = new byte[64];
    private int replyLength = NO_REPLY;
    /** Encoded as on a node; see {@link EventCodec}. */
    private ByteBuffer events = ByteBuffer.allocate(256);

    private ByteBuffer timers = ByteBuffer.allocate(64);
    private byte[] sentCalls = NO_CALLS;
    /** The size of the events and timer operations, counted as a node counts it. */
    private int effectBytes;

    private boolean isReplyDue;
    private boolean isOpen;
    /** The first rule broken during this input, or the empty string. */
    private String broken = "";
    /** The cause with which this output was marked as failed, or null. */
    private Throwable failure;
    /** Why the output was too large, unless a fallback has replaced it since; otherwise the empty string. */
    private String overflow = "";
    /** Whether the output was ever too large. A fallback is then no sign of a bug. */
    private boolean hasOverflowed;

    private boolean isReplyReplaceable;

    void begin(boolean isReplyDue, int bytesMax) {
        this.bytesMax = bytesMax;
        this.isReplyDue = isReplyDue;
        isOpen = true;
        broken = "";
        failure = null;
        overflow = "";
        hasOverflowed = false;
        isReplyReplaceable = false;
        replyLength = NO_REPLY;
        discardEffects();
    }

    /** Discards everything but the reply. */
    private void discardEffects() {
        events.clear();
        timers.clear();
        sentCalls = NO_CALLS;
        effectBytes = 0;
    }

    /** Ends the call, and returns the rule that it broke, or the empty string. */
    String end() {
        String rule = endThrown();
        return rule.isEmpty() && isReplyDue && replyLength == NO_REPLY
                ? "no reply: every input needs exactly one"
                : rule;
    }

    /** Ends a call that threw, and returns the rule that it broke before throwing, or the empty string. */
    String endThrown() {
        isOpen = false;
        return broken.isEmpty() ? overflow : broken;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        requireOpen();
        if (!isReplyDue) {
            throw misuse(new IllegalStateException("a timer has no client to reply to: length=" + length));
        }
        if (isReplyReplaceable) {
            isReplyReplaceable = false;
            replyLength = NO_REPLY;
        }
        if (replyLength != NO_REPLY) {
            throw misuse(new IllegalStateException(
                    "a second reply to one input: length=" + length + ", lengthOfFirst=" + replyLength));
        }
        requireRange(bytes, offset, length);
        requireWithinLimit(length);
        if (reply.length < length) {
            reply = new byte[length];
        }
        System.arraycopy(bytes, offset, reply, 0, length);
        replyLength = length;
    }

    @Override
    public void event(int type, byte[] bytes, int offset, int length) {
        addEvent(0, List.of(), type, bytes, offset, length);
    }

    @Override
    public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        if (audience == null) {
            throw misuse(new NullPointerException("an event's audience is null: type=" + type));
        }
        int flag = audience.isEverybody() ? EventCodec.EVERYBODY : EventCodec.RESTRICTED;
        addEvent(flag, audience.recipients(), type, bytes, offset, length);
    }

    private void addEvent(int flag, List<Recipient> recipients, int type, byte[] bytes, int offset, int length) {
        requireOpen();
        if (type < 0 || type > 65_535) {
            throw misuse(
                    new IllegalArgumentException("event type out of range: type=" + type + ", accepted: 0 to 65535"));
        }
        requireRange(bytes, offset, length);
        int audienceBytes = flag == EventCodec.RESTRICTED ? Integer.BYTES : 0;
        for (Recipient recipient : recipients) {
            audienceBytes += EventCodec.recipientBytes(recipient.caller());
        }
        addEffect(8L + audienceBytes + length);
        events = withRoom(events, 8 + audienceBytes + length);
        events.putInt(flag | type).putInt(audienceBytes + length);
        if (flag == EventCodec.RESTRICTED) {
            events.putInt(audienceBytes - Integer.BYTES);
            recipients.forEach(recipient -> EventCodec.putRecipient(events, recipient.caller(), recipient.clientId()));
        }
        events.put(bytes, offset, length);
    }

    @Override
    public void scheduleTimer(long timerId, long deadlineNanos) {
        requireOpen();
        addEffect(17);
        timers = withRoom(timers, 17);
        timers.put(SCHEDULE).putLong(timerId).putLong(deadlineNanos);
    }

    @Override
    public void cancelTimer(long timerId) {
        requireOpen();
        addEffect(9);
        timers = withRoom(timers, 17);
        timers.put(CANCEL).putLong(timerId).putLong(0);
    }

    @Override
    public int remainingBytes() {
        requireOpen();
        return bytesMax - usedBytes();
    }

    private int usedBytes() {
        return Math.max(replyLength, 0) + effectBytes;
    }

    @Override
    public void describeSentCalls(byte[] description) {
        sentCalls = description;
    }

    @Override
    public void markFailed(Throwable cause) {
        requireOpen();
        failure = Objects.requireNonNull(cause, "cause");
        if (!overflow.isEmpty()) {
            discardEffects();
            isReplyReplaceable = true;
            overflow = "";
        }
    }

    /** Treats a fallback output like the exception that it stands for, unless it replaces an oversized output. */
    void throwIfFailed() throws Throwable {
        if (failure != null && !hasOverflowed) {
            throw failure;
        }
    }

    void applyTimersTo(TimerTable table) {
        for (int i = 0; i < timers.position(); i += 17) {
            if (timers.get(i) == SCHEDULE) {
                table.schedule(timers.getLong(i + 1), timers.getLong(i + 9));
            } else {
                table.cancel(timers.getLong(i + 1));
            }
        }
    }

    boolean hasTimerOperations() {
        return timers.position() > 0;
    }

    boolean hasSameReplyAs(OutputBuffer other) {
        int mine = Math.max(replyLength, 0);
        return replyLength == other.replyLength && Arrays.equals(reply, 0, mine, other.reply, 0, mine);
    }

    boolean hasSameEventsAs(OutputBuffer other) {
        return Arrays.equals(events.array(), 0, events.position(), other.events.array(), 0, other.events.position());
    }

    boolean hasSameTimersAs(OutputBuffer other) {
        return Arrays.equals(timers.array(), 0, timers.position(), other.timers.array(), 0, other.timers.position());
    }

    /** Returns the fingerprint of the calls that a service has sent, or 0. */
    long callsFingerprint(TextFormat format) {
        for (int i = 0; i < timers.position(); i += 17) {
            if (format.standsForSentCalls(timers.getLong(i + 1))) {
                return timers.getLong(i + 1);
            }
        }
        return 0;
    }

    List<TestOutput.Event> events() {
        List<TestOutput.Event> all = new ArrayList<>();
        for (int i = 0; i < events.position(); i += 8 + events.getInt(i + 4)) {
            int tag = events.getInt(i);
            ByteBuffer body = events.slice(i + 8, events.getInt(i + 4));
            ByteBuffer payload = EventCodec.payload(tag, body);
            byte[] copy = new byte[payload.remaining()];
            payload.duplicate().get(copy);
            all.add(new TestOutput.Event(EventCodec.type(tag), copy, EventCodec.audience(tag, body)));
        }
        return all;
    }

    byte[] replyBytes() {
        return Arrays.copyOf(reply, Math.max(replyLength, 0));
    }

    long digest() {
        long digest = Digest64.append(replyLength, reply, 0, Math.max(replyLength, 0));
        digest = Digest64.append(digest, events.array(), 0, events.position());
        return Digest64.append(digest, timers.array(), 0, timers.position());
    }

    /** Whether the replies or the events differ, although they have the same text. */
    boolean looksLike(OutputBuffer other, SafeText format) {
        return hasSameReplyAs(other)
                ? !hasSameEventsAs(other) && formatEvents(format).equals(other.formatEvents(format))
                : format.reply(replyBytes()).equals(format.reply(other.replyBytes()));
    }

    private String formatEvents(SafeText format) {
        return events().stream().map(event -> ", event " + format.event(event)).collect(Collectors.joining());
    }

    String format(SafeText format, TextFormat callFormat) {
        StringBuilder text =
                new StringBuilder(replyLength == NO_REPLY ? "no reply" : "reply " + format.reply(replyBytes()));
        text.append(formatEvents(format));
        for (int i = 0; i < timers.position(); i += 17) {
            if (callFormat.standsForSentCalls(timers.getLong(i + 1))) {
                List<String> calls = callFormat.formatSentCalls(sentCalls);
                text.append(
                        calls.isEmpty()
                                ? ", sent calls " + TestInstance.hex(timers.getLong(i + 1))
                                : ", sent call " + String.join(", sent call ", calls));
                continue;
            }
            text.append(timers.get(i) == SCHEDULE ? ", schedule timer " : ", cancel timer ")
                    .append(timers.getLong(i + 1))
                    .append(timers.get(i) == SCHEDULE ? " at " + timers.getLong(i + 9) : "");
        }
        return text.toString();
    }

    private void requireRange(byte[] bytes, int offset, int length) {
        if (offset < 0 || length < 0 || offset > bytes.length - length) {
            throw misuse(new IndexOutOfBoundsException("range out of bounds: offset=" + offset + ", length=" + length
                    + ", accepted: within " + bytes.length));
        }
    }

    private void addEffect(long bytes) {
        requireWithinLimit(bytes);
        effectBytes += (int) bytes;
    }

    private void requireWithinLimit(long more) {
        long total = usedBytes() + more;
        if (total > bytesMax) {
            replyLength = NO_REPLY;
            discardEffects();
            hasOverflowed = true;
            overflow = "too many bytes of output for one input: bytes=" + total + ", accepted: up to " + bytesMax
                    + ", a node's limits.output-bytes";
            throw new IllegalStateException(overflow);
        }
    }

    private void requireOpen() {
        if (!isOpen) {
            throw new IllegalStateException("outputs were used after the call that received them");
        }
    }

    private RuntimeException misuse(RuntimeException rule) {
        broken = broken.isEmpty() ? rule.getMessage() : broken;
        return rule;
    }

    private static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
        if (buffer.remaining() >= bytes) {
            return buffer;
        }
        int capacity = Math.max(buffer.capacity() * 2, buffer.position() + bytes);
        return ByteBuffer.allocate(capacity).put(buffer.flip());
    }
}
