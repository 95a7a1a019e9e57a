package io.dsfm.ratis.core.base.log;

import static io.dsfm.ratis.core.base.log.InputBatchCodec.ACTIVATE;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.CHANGE_KEY_LIMITS;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.CHANGE_SETTINGS;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.CHECKPOINT;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.FIRE_TIMERS;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.KEEP_ALIVE;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.KEY;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.OPEN_SESSION;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.OWNER;
import static io.dsfm.ratis.core.base.log.InputBatchCodec.SUBMIT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight over the inputs of a log entry, in the format of {@link InputBatchCodec}. It exposes the fields of an
 * {@link Input.Submit} without creating one. Other inputs are rare, and are decoded into objects.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: a malformed entry causes an {@link IllegalArgumentException}.
 */
public final class InputReader {
    private static final int INPUT_BYTES_MIN = 5;

    private final long index;
    private final ByteBuffer in;
    private final long timestampNanos;
    /** The number of inputs after the current one. */
    private int remaining;
    /** Where the current input starts. */
    private int start;

    /** The current input, or null if it is a request. */
    private @Nullable Input other;

    private long clientId;
    private long sessionId;
    private long requestNumber;
    private long acknowledgedThrough;
    private boolean skip;
    private int offset;
    private int length;
    private ReleaseLevel level = ReleaseLevel.LOCAL;
    private Owner owner = Owner.NONE;
    private @Nullable RequestKey key;
    private int callerBytes;
    private int keyTextOffset;
    private int keyTextBytes;

    InputReader(long index, byte[] entry) {
        this.index = index;
        in = ByteBuffer.wrap(entry);
        try {
            byte format = in.get();
            if (format != InputBatchCodec.FORMAT) {
                throw damaged("unknown format " + format);
            }
            timestampNanos = in.getLong();
            remaining = in.getInt();
        } catch (BufferUnderflowException e) {
            throw damaged("truncated entry");
        }
        if (remaining < 0 || remaining > in.remaining() / INPUT_BYTES_MIN) {
            throw damaged("invalid input count " + remaining);
        }
    }

    /** Returns an independent reader whose next input is this reader's current one. */
    public InputReader fork() {
        InputReader fork = new InputReader(index, in.array());
        fork.in.position(start);
        fork.remaining = remaining + 1;
        return fork;
    }

    /** Returns a new read-only view of the whole entry. */
    public ByteBuffer entryView() {
        return in.asReadOnlyBuffer().clear();
    }

    /** Moves to the next input, or returns false at the end of the entry. */
    public boolean next() {
        if (remaining == 0) {
            if (in.hasRemaining()) {
                throw damaged("trailing bytes after the last input");
            }
            return false;
        }
        remaining--;
        start = in.position();
        try {
            read();
        } catch (BufferUnderflowException e) {
            throw damaged("truncated entry");
        }
        return true;
    }

    /** Moves to the next checkpoint. Returns false if a request or the end of the entry comes first. */
    boolean seekCheckpoint() {
        while (next() && !isSubmit()) {
            if (other instanceof Input.Checkpoint) {
                return true;
            }
        }
        return false;
    }

    /** Returns the offset of the current input in the entry. */
    int start() {
        return start;
    }

    private void read() {
        byte kind = in.get();
        callerBytes = 0;
        if (kind == InputBatchCodec.CALLER) {
            callerBytes = in.getShort();
            if (callerBytes <= 0 || callerBytes > in.remaining()) {
                throw damaged("a caller of " + callerBytes + " bytes");
            }
            kind = in.position(in.position() + callerBytes).get();
        }
        keyTextBytes = 0;
        if (kind == InputBatchCodec.KEY_TEXT) {
            readKeyText();
            kind = in.get();
            if (kind != KEY) {
                throw damaged("a key's text before an input of kind " + kind);
            }
        }
        key = null;
        if (kind == KEY) {
            key = new RequestKey(in.getLong(), in.getLong());
            kind = in.get();
        }
        if (kind == OWNER) {
            readOwner();
            kind = in.get();
            if (owner.isNone() || kind < SUBMIT || kind > KEEP_ALIVE) {
                throw damaged("an owner before an input of kind " + kind);
            }
        } else {
            owner = Owner.NONE;
        }
        if (kind == SUBMIT) {
            other = null;
            readSubmit();
        } else if (key != null || callerBytes > 0) {
            throw damaged((key != null ? "an idempotency key" : "a caller") + " before an input of kind " + kind);
        } else {
            other = readOther(kind);
        }
    }

    private void readKeyText() {
        keyTextBytes = Byte.toUnsignedInt(in.get());
        if (keyTextBytes == 0 || keyTextBytes > in.remaining()) {
            throw damaged("a key's text of " + keyTextBytes + " bytes");
        }
        keyTextOffset = in.position();
        in.position(keyTextOffset + keyTextBytes);
    }

    private void readOwner() {
        long high = in.getLong();
        long low = in.getLong();
        if (high != owner.high() || low != owner.low()) {
            owner = new Owner(high, low);
        }
    }

    private void readSubmit() {
        clientId = in.getLong();
        sessionId = in.getLong();
        requestNumber = in.getLong();
        acknowledgedThrough = in.getLong();
        int flags = in.get();
        skip = (flags & InputBatchCodec.SKIP) != 0;
        level = level(flags >> InputBatchCodec.LEVEL_SHIFT);
        length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw damaged("an input of " + length + " bytes");
        }
        offset = in.position();
        in.position(offset + length);
    }

    private ReleaseLevel level(int code) {
        try {
            return code == 0 ? ReleaseLevel.LOCAL : ReleaseLevel.of(code);
        } catch (IllegalArgumentException e) {
            throw damaged(e.getMessage());
        }
    }

    private Input readOther(byte kind) {
        return switch (kind) {
            case OPEN_SESSION -> new Input.OpenSession(in.getLong(), in.getLong(), owner);
            case KEEP_ALIVE -> keepAlive(in.getLong(), in.getLong());
            case FIRE_TIMERS -> new Input.FireTimers(in.getInt());
            case CHANGE_SETTINGS,
                    CHANGE_KEY_LIMITS,
                    InputBatchCodec.CHANGE_OUTPUT_LIMIT,
                    InputBatchCodec.CHANGE_EXPIRED_IDS,
                    InputBatchCodec.CHANGE_COMPACT_KEY_LIMITS,
                    InputBatchCodec.KEY_LIMITS_AT_LEVEL -> readChange(kind);
            case CHECKPOINT -> checkpoint(in.getLong(), in.getLong());
            case InputBatchCodec.DECISION -> readDecision();
            case InputBatchCodec.EXPIRE_REPLIES -> new Input.ExpireReplies(in.getLong());
            case InputBatchCodec.DOWNTIME -> readDowntime();
            case InputBatchCodec.SKIP_INPUT -> new Input.Skip(in.getLong(), SkipKind.SKIP);
            case InputBatchCodec.SKIP_INPUT_WITH_KEY -> new Input.Skip(in.getLong(), SkipKind.SKIP_WITH_KEY);
            case InputBatchCodec.FAIL_INPUT -> new Input.Skip(in.getLong(), SkipKind.FAIL);
            case InputBatchCodec.LIFT_OUTPUT_LIMIT -> new Input.Skip(in.getLong(), SkipKind.LIFT_OUTPUT_LIMIT);
            case InputBatchCodec.ACTIVATE_JAR -> new Input.Activate(in.getInt(), in.getInt(), in.getLong());
            case ACTIVATE -> new Input.Activate(in.getInt(), in.getInt());
            default -> throw damaged("unknown kind of input " + kind);
        };
    }

    private static Input checkpoint(long sequence, long digest) {
        return sequence < 0 ? new Input.StateCheckpoint(-sequence, digest) : new Input.Checkpoint(sequence, digest);
    }

    private Input readDowntime() {
        long lengthNanos = in.getLong();
        if (lengthNanos < 0) {
            throw damaged("a downtime of " + lengthNanos + " ns");
        }
        return new Input.Downtime(lengthNanos);
    }

    private Input readDecision() {
        byte code = in.get();
        DecisionKind kind = DecisionKind.of(code);
        if (kind == null) {
            throw damaged("unknown kind of decision " + code);
        }
        long sequence = in.getLong();
        long digest = in.getLong();
        Skips.Skip skip = new Skips.Skip(in.getLong(), in.getLong(), in.getLong(), sequence, kind.effect());
        return new Input.Decision(kind, sequence, digest, kind.isAboutCall() ? skip : null);
    }

    private Input keepAlive(long client, long session) {
        if (client == InputBatchCodec.NO_CLIENT && session > 0 && session <= Integer.MAX_VALUE) {
            return new Input.Running((int) session);
        }
        return session < 0
                ? new Input.CloseSession(client, -session, owner)
                : new Input.KeepAlive(client, session, owner);
    }

    private Input readChange(byte kind) {
        try {
            if (kind == CHANGE_SETTINGS) {
                return new Input.ChangeSettings(
                        new Settings(in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt()));
            }
            if (kind == InputBatchCodec.CHANGE_OUTPUT_LIMIT) {
                return new Input.ChangeOutputLimit(in.getInt());
            }
            if (kind == InputBatchCodec.CHANGE_EXPIRED_IDS) {
                return new Input.ChangeExpiredIds(ExpiredIds.of(in.getInt()));
            }
            if (kind == InputBatchCodec.KEY_LIMITS_AT_LEVEL) {
                KeyFormat format = KeyFormat.of(in.getInt());
                return new Input.ChangeKeyLimits(
                        new KeyLimits(in.getLong(), in.getLong(), in.getLong(), in.getLong(), format), false);
            }
            return new Input.ChangeKeyLimits(
                    kind == CHANGE_KEY_LIMITS
                            ? new KeyLimits(in.getLong(), in.getLong(), in.getLong())
                            : LegacyKeyLimits.decodeCompact(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        } catch (IllegalArgumentException e) {
            throw damaged(e.getMessage());
        }
    }

    private IllegalArgumentException damaged(@Nullable String what) {
        return new IllegalArgumentException("malformed log entry: index=" + index + ", at=" + in.position() + ", bytes="
                + in.limit() + ", found: " + what);
    }

    long timestampNanos() {
        return timestampNanos;
    }

    public Input input() {
        return other != null
                ? other
                : new Input.Submit(
                        clientId,
                        sessionId,
                        requestNumber,
                        acknowledgedThrough,
                        skip,
                        offset,
                        length,
                        level,
                        owner,
                        key,
                        caller(),
                        keyText());
    }

    /** Whether the current input is an {@link Input.Submit}. Only then are the following accessors valid. */
    public boolean isSubmit() {
        return other == null;
    }

    public long clientId() {
        return clientId;
    }

    public long sessionId() {
        return sessionId;
    }

    public long requestNumber() {
        return requestNumber;
    }

    public long acknowledgedThrough() {
        return acknowledgedThrough;
    }

    public boolean skip() {
        return skip;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    public ReleaseLevel level() {
        return level;
    }

    public Owner owner() {
        return owner;
    }

    @Nullable
    public RequestKey key() {
        return key;
    }

    private String keyText() {
        return keyTextBytes == 0 ? "" : new String(in.array(), keyTextOffset, keyTextBytes, US_ASCII);
    }

    public String caller() {
        return callerBytes == 0 ? "" : new String(in.array(), start + 1 + Short.BYTES, callerBytes, UTF_8);
    }
}
