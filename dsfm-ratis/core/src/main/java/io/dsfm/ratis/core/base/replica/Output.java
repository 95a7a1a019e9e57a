package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.internal.EventCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects and encodes the state machine's output for one input. The encoding is big-endian:
 *
 * <pre>
 * int replyLength, reply bytes
 * int eventCount,  per event:     int tag, int length, body (see {@link EventCodec})
 * int timerCount,  per operation: byte 1, long id, long deadline (schedule) or byte 2, long id (cancel)
 * </pre>
 *
 * <p>Threading: one thread; reused for every input.
 *
 * <p>Failure: a contract violation throws. If the state machine swallows the exception, {@link #end} throws again,
 * because the output is incomplete. Only an exceeded limit can be made up for, by a fallback, and only if the
 * {@link OutputLimit} is logged. Calls outside an input throw.
 */
public final class Output implements Outputs {

    public interface Timers {
        /** Ignores all operations, for a machine whose timers are kept elsewhere. */
        Timers IGNORED = new Timers() {
            @Override
            public void schedule(long timerId, long deadlineNanos) {}

            @Override
            public void cancel(long timerId) {}
        };

        /** Schedules a timer, replacing any timer with the same id. */
        void schedule(long timerId, long deadlineNanos);

        void cancel(long timerId);
    }

    /** The description of no sent calls. */
    public static final byte[] NO_CALLS = {};

    static final byte SCHEDULE = 1;
    private static final byte CANCEL = 2;
    private static final int SCHEDULE_BYTES = 17;
    private static final int CANCEL_BYTES = 9;
    private static final int NO_REPLY = -1;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private static final int BUFFER_BYTES = 512;
    /** A buffer that has grown beyond this is dropped at the next input. */
    private static final int RETAINED_BYTES_MAX = 1 << 20;

    private final Timers timers;
    private OutputLimit limit;
    private ByteBuffer events = ByteBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer timerOperations = ByteBuffer.allocate(BUFFER_BYTES);
    private byte[] reply = new byte[BUFFER_BYTES];
    private final byte[] small = new byte[ResultRun.OUTPUT_BYTES_MAX];
    private int encodedBytes;
    private int replyLength;
    private int eventCount;
    private int timerCount;
    private byte[] sentCalls = NO_CALLS;
    private boolean isReplyDue;
    /** The current input, whose sender sees only the events that are for it; null if nobody gets the result. */
    private @Nullable InputContext input;

    private boolean hasAudiences;
    /** Whether an input is being executed. */
    private boolean isOpen;
    /** The first contract violation during this input. */
    private @Nullable RuntimeException misuse;
    /** Why the output was too large, unless a fallback has replaced it since. */
    private @Nullable RuntimeException overflow;
    /** Whether the reply precedes {@link #markFailed}, so that the fallback's reply may replace it. */
    private boolean isReplyReplaceable;

    private @Nullable Throwable failure;
    private @Nullable Throwable aborted;

    /** Creates a collector that accepts up to {@code bytesMax} bytes of output per input, until it gets a {@link #limit}. */
    public Output(int bytesMax, Timers timers) {
        this.limit = OutputLimit.configured(bytesMax);
        this.timers = timers;
    }

    public OutputLimit limit() {
        return limit;
    }

    /** Sets the limit, before the state machine is called. */
    public void limit(OutputLimit next) {
        limit = next;
    }

    /** Returns an upper bound on the size of an encoded output. */
    long encodedBytesMax() {
        return limit.bytesMax() + 3L * Integer.BYTES;
    }

    /** Starts a client's input, which requires a reply. */
    public void begin(InputContext context) {
        begin(true);
        input = context;
    }

    /** Starts an input without a sender, which requires a reply if {@code isReplyDue} and forbids one otherwise. */
    public void begin(boolean isReplyDue) {
        this.isReplyDue = isReplyDue;
        input = null;
        isOpen = true;
        misuse = null;
        overflow = null;
        failure = null;
        aborted = null;
        replyLength = NO_REPLY;
        isReplyReplaceable = false;
        if (reply.length > RETAINED_BYTES_MAX) {
            reply = new byte[BUFFER_BYTES];
        }
        discardEffects();
    }

    /** Discards everything but the reply. */
    private void discardEffects() {
        hasAudiences = false;
        eventCount = 0;
        timerCount = 0;
        sentCalls = NO_CALLS;
        events = emptied(events);
        timerOperations = emptied(timerOperations);
    }

    private static ByteBuffer emptied(ByteBuffer buffer) {
        return buffer.capacity() > RETAINED_BYTES_MAX ? ByteBuffer.allocate(BUFFER_BYTES) : buffer.clear();
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        requireOpen();
        if (!isReplyDue) {
            throw violation(new IllegalStateException("a timer has no client to reply to: length=" + length));
        }
        if (isReplyReplaceable) {
            isReplyReplaceable = false;
            replyLength = NO_REPLY;
        }
        if (replyLength != NO_REPLY) {
            throw violation(new IllegalStateException(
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
        requireEvent(type, bytes, offset, length);
        beginEvent(type, length);
        events.put(bytes, offset, length);
    }

    @Override
    public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        requireEvent(type, bytes, offset, length);
        if (audience == null) {
            throw violation(new IllegalArgumentException("the audience of an event is null: type=" + type));
        }
        if (audience.isEverybody()) {
            beginEvent(type | EventCodec.EVERYBODY, length);
        } else {
            beginRestricted(type, audience.recipients(), length);
        }
        events.put(bytes, offset, length);
        hasAudiences = true;
    }

    @Override
    public void eventFor(String caller, long clientId, int type, byte[] bytes, int offset, int length) {
        if (caller.isEmpty() && clientId == InputContext.NO_CLIENT) {
            event(Audience.FOLLOWERS, type, bytes, offset, length);
            return;
        }
        requireEvent(type, bytes, offset, length);
        beginRestricted(type, isSender(caller, clientId), EventCodec.recipientBytes(caller), length);
        EventCodec.putRecipient(events, caller, clientId);
        events.put(bytes, offset, length);
        hasAudiences = true;
    }

    /** Writes an event up to its payload. The loops use no iterator, so that a constant audience allocates nothing. */
    private void beginRestricted(int type, List<Recipient> recipients, int payloadBytes) {
        long recipientBytes = 0;
        boolean isForSender = false;
        for (int i = 0; i < recipients.size(); i++) {
            Recipient recipient = recipients.get(i);
            recipientBytes += EventCodec.recipientBytes(recipient.caller());
            isForSender |= isSender(recipient.caller(), recipient.clientId());
        }
        beginRestricted(type, isForSender, recipientBytes, payloadBytes);
        for (int i = 0; i < recipients.size(); i++) {
            Recipient recipient = recipients.get(i);
            EventCodec.putRecipient(events, recipient.caller(), recipient.clientId());
        }
    }

    /** Writes an event up to its first recipient. */
    private void beginRestricted(int type, boolean isForSender, long recipientBytes, int payloadBytes) {
        int tag = type | EventCodec.RESTRICTED | (isForSender ? 0 : EventCodec.HIDDEN_FROM_SENDER);
        beginEvent(tag, Integer.BYTES + recipientBytes + payloadBytes);
        events.putInt((int) recipientBytes);
    }

    /** Writes an event up to its body, and makes room for the body. */
    private void beginEvent(int tag, long bodyBytes) {
        requireWithinLimit(bodyBytes + 8);
        events = withRoom(events, (int) bodyBytes + 8);
        events.putInt(tag).putInt((int) bodyBytes);
        eventCount++;
    }

    /** Compares as {@link Recipient} does, without creating one. */
    private boolean isSender(String caller, long clientId) {
        return input != null && caller.equals(input.caller()) && (!caller.isEmpty() || clientId == input.clientId());
    }

    private void requireEvent(int type, byte[] bytes, int offset, int length) {
        requireOpen();
        if (type < 0 || type > EventCodec.TYPE_MAX) {
            throw violation(
                    new IllegalArgumentException("event type out of range: type=" + type + ", accepted: 0 to 65535"));
        }
        requireRange(bytes, offset, length);
    }

    /** Whether an event of the current or last output has an audience. */
    boolean hasAudiences() {
        return hasAudiences;
    }

    @Override
    public void scheduleTimer(long timerId, long deadlineNanos) {
        requireOpen();
        requireWithinLimit(SCHEDULE_BYTES);
        timerOperations = withRoom(timerOperations, SCHEDULE_BYTES);
        timerOperations.put(SCHEDULE).putLong(timerId).putLong(deadlineNanos);
        timerCount++;
    }

    @Override
    public void cancelTimer(long timerId) {
        requireOpen();
        requireWithinLimit(CANCEL_BYTES);
        timerOperations = withRoom(timerOperations, CANCEL_BYTES);
        timerOperations.put(CANCEL).putLong(timerId);
        timerCount++;
    }

    @Override
    public void describeSentCalls(byte[] description) {
        requireOpen();
        sentCalls = description;
    }

    /** Returns the description of the calls that the current or last input has sent. It is not part of the encoding. */
    public byte[] sentCalls() {
        return sentCalls;
    }

    @Override
    public void markFailed(Throwable cause) {
        requireOpen();
        if (failure == null) {
            failure = cause == null ? new IllegalStateException("markFailed was called without a cause") : cause;
        }
        // Whatever was emitted since the overflow is the tail of the output that is undone.
        if (overflow != null && limit.isLogged()) {
            discardEffects();
            isReplyReplaceable = true;
            overflow = null;
        }
    }

    /** Returns why the current or last output is too large, or null if it is not. The state machine may have thrown something else. */
    public @Nullable RuntimeException overflow() {
        return overflow;
    }

    /** Returns why the current or last output is a fallback, or null if it is not. */
    public @Nullable Throwable failure() {
        return failure;
    }

    @Override
    public void markAborted(Throwable cause) {
        requireOpen();
        aborted = cause;
        isOpen = false;
    }

    /** Returns why the last execution has no output, or null if it has one. */
    public @Nullable Throwable aborted() {
        return aborted;
    }

    /** Ends the input and returns the encoded output. Throws if the execution was aborted. */
    public byte[] end() {
        if (aborted != null) {
            throw new IllegalStateException("the call was aborted: " + aborted.getMessage(), aborted);
        }
        finish();
        return toByteArray();
    }

    /** Ends the input, and only now changes the timers, since a fallback discards the operations before it. */
    void finish() {
        isOpen = false;
        if (aborted != null) {
            return;
        }
        if (overflow != null) {
            if (failure != null && !limit.isLogged()) {
                throw OutputLimit.refusedFallback(overflow);
            }
            throw new IllegalStateException(
                    "the state machine violated its contract and swallowed the exception: " + overflow.getMessage(),
                    overflow);
        }
        if (misuse != null) {
            throw new IllegalStateException(
                    "the state machine violated its contract and swallowed the exception: " + misuse.getMessage(),
                    misuse);
        }
        if (isReplyDue && replyLength == NO_REPLY) {
            throw new IllegalStateException("no reply to an input: exactly one is required");
        }
        encodedBytes = 3 * Integer.BYTES + usedBytes();
        if (isSmall()) {
            encodeInto(small);
        }
        applyTimerOperations();
    }

    private void applyTimerOperations() {
        for (int at = 0; at < timerOperations.position(); ) {
            long timerId = timerOperations.getLong(at + 1);
            if (timerOperations.get(at) == SCHEDULE) {
                timers.schedule(timerId, timerOperations.getLong(at + 1 + Long.BYTES));
                at += SCHEDULE_BYTES;
            } else {
                timers.cancel(timerId);
                at += CANCEL_BYTES;
            }
        }
    }

    /** Whether the last output fits into a {@link ResultRun}. */
    boolean isSmall() {
        return encodedBytes <= small.length;
    }

    /** Returns a reused array that starts with the last output, which must be {@linkplain #isSmall small}. */
    byte[] encoded() {
        return small;
    }

    int encodedBytes() {
        return encodedBytes;
    }

    /** Returns the last output in an array of its own. */
    byte[] toByteArray() {
        byte[] encoded = new byte[encodedBytes];
        encodeInto(encoded);
        return encoded;
    }

    private void encodeInto(byte[] target) {
        int length = Math.max(replyLength, 0);
        int at = put(target, 0, length, reply, length);
        at = put(target, at, eventCount, events.array(), events.position());
        put(target, at, timerCount, timerOperations.array(), timerOperations.position());
    }

    /** Writes a count and the bytes that follow it, and returns the offset after them. */
    private static int put(byte[] target, int at, int count, byte[] bytes, int length) {
        INTS.set(target, at, count);
        System.arraycopy(bytes, 0, target, at + Integer.BYTES, length);
        return at + Integer.BYTES + length;
    }

    @Override
    public int remainingBytes() {
        requireOpen();
        return Math.max(0, limit.visibleBytes() - usedBytes());
    }

    private int usedBytes() {
        return Math.max(replyLength, 0) + events.position() + timerOperations.position();
    }

    private void requireWithinLimit(long more) {
        long total = more + usedBytes();
        if (total > limit.bytesMax()) {
            // The fallback needs room, and must not inherit the reply of the attempt that it undoes.
            replyLength = NO_REPLY;
            discardEffects();
            RuntimeException exceeded = limit.exceededBy(total);
            overflow = exceeded;
            throw exceeded;
        }
    }

    private void requireRange(byte[] bytes, int offset, int length) {
        if (offset < 0 || length < 0 || offset > bytes.length - length) {
            throw violation(new IndexOutOfBoundsException("range out of bounds: offset=" + offset + ", length=" + length
                    + ", accepted: within " + bytes.length));
        }
    }

    private void requireOpen() {
        if (!isOpen) {
            throw new IllegalStateException("outputs were used outside of the call to which they were passed");
        }
    }

    private RuntimeException violation(RuntimeException rule) {
        misuse = misuse == null ? rule : misuse;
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
