package io.dsfm.ratis.entry;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.KeyLimits;
import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.RequestKey;
import io.dsfm.ratis.core.Settings;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a batch of inputs as a log entry, and decodes it.
 *
 * <p>The layout is big endian: format (1 byte), timestamp in nanoseconds (8), input count (4), then each input's kind
 * (1) and fields. An input from an authenticated client is preceded by the kind {@code OWNER} (1) and the owner (16).
 * Before that, a submitted input with an idempotency key has the kind {@code KEY} (1) and the key (16).
 * Decoding does not copy payloads: the batch points into the entry's bytes.
 *
 * <p>Threading: stateless.
 */
public final class InputBatchCodec {

    /** The size of an entry's header. */
    public static final int HEADER_BYTES = 13;

    /** The size of a submitted input, excluding its payload. */
    public static final int SUBMIT_BYTES = 38;

    /** The size of the smallest input. */
    private static final int INPUT_BYTES_MIN = 5;

    private static final byte FORMAT = 1;
    private static final byte SUBMIT = 1;
    private static final byte OPEN_SESSION = 2;
    private static final byte KEEP_ALIVE = 3;
    private static final byte FIRE_TIMERS = 4;
    private static final byte CHANGE_SETTINGS = 5;
    private static final byte CHECKPOINT = 6;
    private static final byte OWNER = 7;
    private static final int OWNER_BYTES = 1 + Owner.BYTES;
    private static final byte KEY = 8;
    private static final int KEY_BYTES = 1 + RequestKey.BYTES;
    private static final byte CHANGE_KEY_LIMITS = 9;
    /** A separate kind, so that older nodes stop here instead of ignoring the version change. */
    private static final byte ACTIVATE = 40;

    /** Real client ids are positive. */
    private static final long NO_CLIENT = 0;

    private static final int SKIP = 1;
    private static final int LEVEL_SHIFT = 1;

    private InputBatchCodec() {}

    /** Returns the encoded size of an input. */
    public static int sizeBytes(Input input) {
        return (input.owner().isNone() ? 0 : OWNER_BYTES) + bodyBytes(input);
    }

    private static int bodyBytes(Input input) {
        if (input instanceof Input.Submit submit) {
            return (submit.key() == null ? 0 : KEY_BYTES) + SUBMIT_BYTES + submit.length();
        } else if (input instanceof Input.FireTimers) {
            return 5;
        } else if (input instanceof Input.ChangeSettings || input instanceof Input.ChangeKeyLimits) {
            return 25;
        } else if (input instanceof Input.Activate) {
            return 9;
        }
        return 17; // every other kind has two 8-byte fields
    }

    /** Writes the entry header to an empty buffer. */
    public static void writeHeader(ByteBuffer out, long timestampNanos, int inputs) {
        out.put(FORMAT).putLong(timestampNanos).putInt(inputs);
    }

    /** Appends an input. For a submitted input, the remaining bytes of {@code bytes} are the payload. */
    public static void write(ByteBuffer out, Input input, ByteBuffer bytes) {
        RequestKey key = input instanceof Input.Submit submit ? submit.key() : null;
        if (key != null) {
            out.put(KEY).putLong(key.high()).putLong(key.low());
        }
        Owner owner = input.owner();
        if (!owner.isNone()) {
            out.put(OWNER).putLong(owner.high()).putLong(owner.low());
        }
        if (input instanceof Input.Submit submit) {
            if (bytes.remaining() != submit.length()) {
                throw new IllegalArgumentException("input length does not match its payload: length=" + submit.length()
                        + ", bytes=" + bytes.remaining());
            }
            out.put(SUBMIT).putLong(submit.clientId()).putLong(submit.sessionId());
            out.putLong(submit.requestNumber()).putLong(submit.acknowledgedThrough());
            out.put((byte) ((submit.skip() ? SKIP : 0) | code(submit.level()) << LEVEL_SHIFT))
                    .putInt(submit.length());
            out.put(bytes);
        } else if (input instanceof Input.OpenSession open) {
            out.put(OPEN_SESSION).putLong(open.clientId()).putLong(open.correlationId());
        } else if (input instanceof Input.KeepAlive keepAlive) {
            out.put(KEEP_ALIVE).putLong(keepAlive.clientId()).putLong(keepAlive.sessionId());
        } else if (input instanceof Input.CloseSession close) {
            // Older versions decode this as a keep-alive for an unknown session, which is a no-op.
            out.put(KEEP_ALIVE).putLong(close.clientId()).putLong(-close.sessionId());
        } else if (input instanceof Input.FireTimers fire) {
            out.put(FIRE_TIMERS).putInt(fire.limit());
        } else if (input instanceof Input.ChangeSettings change) {
            Settings settings = change.settings();
            out.put(CHANGE_SETTINGS).putLong(settings.sessionTimeoutNanos()).putInt(settings.sessionsMax());
            out.putInt(settings.answersKept())
                    .putInt(settings.answerBytesKept())
                    .putInt(settings.digestInterval());
        } else if (input instanceof Input.ChangeKeyLimits change) {
            KeyLimits limits = change.limits();
            out.put(CHANGE_KEY_LIMITS).putLong(limits.minRetentionNanos()).putLong(limits.retentionNanos());
            out.putLong(limits.bytesMax());
        } else if (input instanceof Input.Checkpoint checkpoint) {
            out.put(CHECKPOINT).putLong(checkpoint.sequence()).putLong(checkpoint.chainDigest());
        } else if (input instanceof Input.Activate activate) {
            out.put(ACTIVATE).putInt(activate.from()).putInt(activate.to());
        } else if (input instanceof Input.Running running) {
            // Older versions decode this, too, as a keep-alive for an unknown session.
            out.put(KEEP_ALIVE).putLong(NO_CLIENT).putLong(running.version());
        }
    }

    /**
     * Decodes an entry.
     *
     * @param bytes the whole entry; the batch keeps the array, so it must not be modified
     * @throws IllegalArgumentException if the entry is malformed
     */
    public static InputBatch decode(long term, long index, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte format = in.get();
            if (format != FORMAT) {
                throw damaged(index, in, "unknown format " + format);
            }
            long timestampNanos = in.getLong();
            int count = in.getInt();
            if (count < 0 || count > in.remaining() / INPUT_BYTES_MIN) {
                throw damaged(index, in, "invalid input count " + count);
            }
            List<Input> inputs = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                inputs.add(read(in, index));
            }
            if (in.hasRemaining()) {
                throw damaged(index, in, "trailing bytes after the last input");
            }
            return new InputBatch(term, index, timestampNanos, inputs, bytes);
        } catch (BufferUnderflowException e) {
            throw damaged(index, in, "truncated entry");
        }
    }

    private static Input read(ByteBuffer in, long index) {
        byte kind = in.get();
        RequestKey key = null;
        if (kind == KEY) {
            key = new RequestKey(in.getLong(), in.getLong());
            kind = in.get();
        }
        Owner owner = Owner.NONE;
        if (kind == OWNER) {
            owner = new Owner(in.getLong(), in.getLong());
            kind = in.get();
            if (owner.isNone() || kind < SUBMIT || kind > KEEP_ALIVE) {
                throw damaged(index, in, "an owner before an input of kind " + kind);
            }
        }
        if (key != null && kind != SUBMIT) {
            throw damaged(index, in, "an idempotency key before an input of kind " + kind);
        }
        return switch (kind) {
            case SUBMIT -> readSubmit(in, index, owner, key);
            case OPEN_SESSION -> new Input.OpenSession(in.getLong(), in.getLong(), owner);
            case KEEP_ALIVE -> readKeepAlive(in.getLong(), in.getLong(), owner);
            case FIRE_TIMERS -> new Input.FireTimers(in.getInt());
            case CHANGE_SETTINGS -> readSettings(in, index);
            case CHANGE_KEY_LIMITS -> readKeyLimits(in, index);
            case CHECKPOINT -> new Input.Checkpoint(in.getLong(), in.getLong());
            case ACTIVATE -> new Input.Activate(in.getInt(), in.getInt());
            default -> throw damaged(index, in, "unknown kind of input " + kind);
        };
    }

    private static Input readKeepAlive(long clientId, long sessionId, Owner owner) {
        if (clientId == NO_CLIENT && sessionId > 0 && sessionId <= Integer.MAX_VALUE) {
            return new Input.Running((int) sessionId);
        }
        return sessionId < 0
                ? new Input.CloseSession(clientId, -sessionId, owner)
                : new Input.KeepAlive(clientId, sessionId, owner);
    }

    private static Input readSubmit(ByteBuffer in, long index, Owner owner, @Nullable RequestKey key) {
        long clientId = in.getLong();
        long sessionId = in.getLong();
        long requestNumber = in.getLong();
        long acknowledgedThrough = in.getLong();
        int flags = in.get();
        boolean skip = (flags & SKIP) != 0;
        ReleaseLevel level = level(flags >> LEVEL_SHIFT, in, index);
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw damaged(index, in, "an input of " + length + " bytes");
        }
        int offset = in.position();
        in.position(offset + length);
        return new Input.Submit(
                clientId, sessionId, requestNumber, acknowledgedThrough, skip, offset, length, level, owner, key);
    }

    /** Encodes a per-request release level. 0 means no override, as in entries that predate this field. */
    private static int code(ReleaseLevel level) {
        return level == ReleaseLevel.LOCAL ? 0 : level.code();
    }

    private static ReleaseLevel level(int code, ByteBuffer in, long index) {
        try {
            return code == 0 ? ReleaseLevel.LOCAL : ReleaseLevel.of(code);
        } catch (IllegalArgumentException e) {
            throw damaged(index, in, e.getMessage());
        }
    }

    private static Input readSettings(ByteBuffer in, long index) {
        try {
            return new Input.ChangeSettings(
                    new Settings(in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt()));
        } catch (IllegalArgumentException e) {
            throw damaged(index, in, e.getMessage());
        }
    }

    private static Input readKeyLimits(ByteBuffer in, long index) {
        try {
            return new Input.ChangeKeyLimits(new KeyLimits(in.getLong(), in.getLong(), in.getLong()));
        } catch (IllegalArgumentException e) {
            throw damaged(index, in, e.getMessage());
        }
    }

    private static IllegalArgumentException damaged(long index, ByteBuffer in, String what) {
        return new IllegalArgumentException("malformed log entry: index=" + index + ", at=" + in.position() + ", bytes="
                + in.limit() + ", found: " + what);
    }
}
