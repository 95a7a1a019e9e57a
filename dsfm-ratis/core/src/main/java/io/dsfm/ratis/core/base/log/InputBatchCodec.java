package io.dsfm.ratis.core.base.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a batch of inputs as a log entry. {@link InputReader} reads it.
 *
 * <p>The layout is big endian: format (1 byte), timestamp in nanoseconds (8), input count (4), then each input's kind
 * (1) and fields. An input from an authenticated client is preceded by the kind {@code OWNER} (1) and the owner (16).
 * Before that, a submitted input with an idempotency key has the kind {@code KEY} (1) and the key's hash (16).
 * That may follow the kind {@code KEY_TEXT} (1), an unsigned length (1) and the key in ASCII.
 * First of all, one with a caller has the kind {@code CALLER} (1), a length (2) and the name in UTF-8.
 * Decoding does not copy payloads: the batch points into the entry's bytes.
 *
 * <p>Threading: stateless.
 */
public final class InputBatchCodec {

    public static final int HEADER_BYTES = 13;

    /** The size of a submitted input, excluding its payload. */
    public static final int SUBMIT_BYTES = 38;

    // The sizes of the other inputs, including their kind.
    static final int SKIP_BYTES = 1 + Long.BYTES;
    private static final int FIRE_TIMERS_BYTES = 1 + Integer.BYTES;
    private static final int CHANGE_SETTINGS_BYTES = 1 + Long.BYTES + 4 * Integer.BYTES;
    private static final int EXPIRE_REPLIES_BYTES = 1 + Long.BYTES;
    private static final int DOWNTIME_BYTES = 1 + Long.BYTES;
    private static final int ACTIVATE_BYTES = 1 + 2 * Integer.BYTES;
    private static final int ACTIVATE_JAR_BYTES = ACTIVATE_BYTES + Long.BYTES;
    /** Every remaining kind has two 8-byte fields. */
    private static final int TWO_LONGS_BYTES = 1 + 2 * Long.BYTES;

    /** The start of an entry that holds any version marker. */
    public static final int MARKER_PREFIX_BYTES = HEADER_BYTES + Math.max(ACTIVATE_JAR_BYTES, TWO_LONGS_BYTES);

    static final byte FORMAT = 1;
    static final byte SUBMIT = 1;
    static final byte OPEN_SESSION = 2;
    static final byte KEEP_ALIVE = 3;
    static final byte FIRE_TIMERS = 4;
    static final byte CHANGE_SETTINGS = 5;
    static final byte CHECKPOINT = 6;
    static final byte OWNER = 7;
    private static final int OWNER_BYTES = 1 + Owner.BYTES;
    static final byte KEY = 8;
    private static final int KEY_BYTES = 1 + RequestKey.BYTES;
    static final byte CHANGE_KEY_LIMITS = 9;
    static final byte SKIP_INPUT = 10;
    static final byte CHANGE_COMPACT_KEY_LIMITS = 11;
    static final byte CALLER = 12;
    static final byte EXPIRE_REPLIES = 13;
    /** A separate kind, so that older nodes stop here instead of ignoring the version change. */
    static final byte ACTIVATE = 40;

    static final byte ACTIVATE_JAR = 14;
    static final byte SKIP_INPUT_WITH_KEY = 15;
    static final byte FAIL_INPUT = 16;
    static final byte KEY_TEXT = 17;
    static final byte KEY_LIMITS_AT_LEVEL = 19;
    /** The feature level (4), then both retentions and both size limits (8 each). */
    private static final int KEY_LIMITS_AT_LEVEL_BYTES = 1 + Integer.BYTES + 4 * Long.BYTES;

    static final byte DOWNTIME = 21;

    static final byte CHANGE_OUTPUT_LIMIT = 22;
    private static final int CHANGE_OUTPUT_LIMIT_BYTES = 1 + Integer.BYTES;
    static final byte LIFT_OUTPUT_LIMIT = 23;

    static final byte CHANGE_EXPIRED_IDS = 26;
    private static final int CHANGE_EXPIRED_IDS_BYTES = 1 + Integer.BYTES;

    static final byte DECISION = 18;

    /** Its own kind (1), then a sequence, a digest, and a call's term, index and position (8 each). Unused fields are 0. */
    private static final int DECISION_BYTES = 2 + 5 * Long.BYTES;
    /** The kind and the length. */
    private static final int KEY_TEXT_HEADER_BYTES = 2;

    /** Real client ids are positive. */
    static final long NO_CLIENT = 0;

    static final int SKIP = 1;
    static final int LEVEL_SHIFT = 1;

    private static final int NOT_FOUND = -1;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private InputBatchCodec() {}

    /** Like {@link #versionMarker(ByteBuffer)}, but allocates nothing for the usual entry. */
    public static @Nullable Input versionMarker(byte[] entry) {
        boolean startsWithCheckpoint = entry.length > HEADER_BYTES && entry[HEADER_BYTES] == CHECKPOINT;
        return startsWithCheckpoint ? null : versionMarker(ByteBuffer.wrap(entry));
    }

    /**
     * Returns the {@link Input.Activate} or {@link Input.Running} in an entry, or null. The leader writes them only as
     * the first input, so the rest is not decoded.
     */
    public static @Nullable Input versionMarker(ByteBuffer entry) {
        int at = entry.position() + HEADER_BYTES;
        int left = entry.limit() - at;
        int first = at + 1; // after the kind
        if (left >= ACTIVATE_BYTES && entry.get(at) == ACTIVATE) {
            return new Input.Activate(entry.getInt(first), entry.getInt(first + Integer.BYTES));
        }
        if (left >= ACTIVATE_JAR_BYTES && entry.get(at) == ACTIVATE_JAR) {
            return new Input.Activate(
                    entry.getInt(first), entry.getInt(first + Integer.BYTES), entry.getLong(at + ACTIVATE_BYTES));
        }
        // Running is encoded as a keep-alive of no client, with the version in place of the session id.
        boolean isRunning = left >= TWO_LONGS_BYTES && entry.get(at) == KEEP_ALIVE && entry.getLong(first) == NO_CLIENT;
        return isRunning ? new Input.Running((int) entry.getLong(first + Long.BYTES)) : null;
    }

    /** Returns an entry's checkpoint, or null. The leader writes at most one, before the clients' requests. */
    public static Input.@Nullable Checkpoint checkpoint(byte[] entry) {
        int start = checkpointStart(entry);
        if (start == NOT_FOUND) {
            return null;
        }
        return new Input.Checkpoint((long) LONG.get(entry, start + 1), (long) LONG.get(entry, start + 1 + Long.BYTES));
    }

    private static int checkpointStart(byte[] entry) {
        boolean isFirst = entry.length >= HEADER_BYTES + TWO_LONGS_BYTES
                && entry[0] == FORMAT
                && entry[HEADER_BYTES] == CHECKPOINT
                && entry[HEADER_BYTES + 1] >= 0; // a state checkpoint has a negative sequence
        if (isFirst) {
            return HEADER_BYTES; // the usual case needs no reader
        }
        InputReader reader = new InputReader(0, entry);
        return reader.seekCheckpoint() ? reader.start() : NOT_FOUND;
    }

    public static boolean isOnlyCheckpoint(byte[] entry) {
        return entry.length == HEADER_BYTES + TWO_LONGS_BYTES && entry[HEADER_BYTES] == CHECKPOINT;
    }

    /** Overwrites the checkpoint of an entry that has one. */
    public static void replaceCheckpoint(byte[] entry, Input.Checkpoint checkpoint) {
        int start = checkpointStart(entry);
        if (start == NOT_FOUND) {
            throw new IllegalArgumentException("the entry has no checkpoint: bytes=" + entry.length);
        }
        LONG.set(entry, start + 1, checkpoint.sequence());
        LONG.set(entry, start + 1 + Long.BYTES, checkpoint.chainDigest());
    }

    /** Overwrites an entry's state checkpoint with a no-op of the same size, if its sequence is revoked. */
    static void voidStateCheckpoint(byte[] entry, LongPredicate isRevoked) {
        for (InputReader reader = new InputReader(0, entry); reader.next() && !reader.isSubmit(); ) {
            if (reader.input() instanceof Input.StateCheckpoint agreed && isRevoked.test(agreed.sequence())) {
                write(ByteBuffer.wrap(entry).position(reader.start()), new Input.KeepAlive(NO_CLIENT, 0, Owner.NONE));
            }
        }
    }

    /** Returns an entry's decision, or null. The leader writes one only as the first input. */
    public static Input.@Nullable Decision decision(byte[] entry) {
        if (entry.length <= HEADER_BYTES || entry[HEADER_BYTES] != DECISION) {
            return null;
        }
        InputReader reader = new InputReader(0, entry);
        return reader.next() ? (Input.Decision) reader.input() : null;
    }

    /** Whether an entry has a version marker or a decision. Its first {@link #MARKER_PREFIX_BYTES} bytes suffice. */
    public static boolean hasMarkerOrDecision(byte[] entry) {
        return versionMarker(entry) != null || (entry.length > HEADER_BYTES && entry[HEADER_BYTES] == DECISION);
    }

    /** Overwrites the decision of an entry that has one with a {@link DecisionKind#VOID}. */
    public static void voidDecision(byte[] entry) {
        write(ByteBuffer.wrap(entry).position(HEADER_BYTES), new Input.Decision(DecisionKind.VOID, 0, 0));
    }

    /** Reads an entry's time without validating the entry. */
    public static long timestampNanos(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(1);
    }

    public static int sizeBytes(Input input) {
        return input instanceof Input.Submit submit
                ? submitBytes(submit.owner(), submit.key(), submit.keyText(), submit.caller(), submit.length())
                : senderBytes(input.owner(), null) + bodyBytes(input);
    }

    /** Returns the encoded size of a submitted input with a payload of {@code length} bytes. */
    public static int submitBytes(Owner owner, @Nullable RequestKey key, String keyText, String caller, int length) {
        int callerBytes = caller.isEmpty() ? 0 : 1 + Short.BYTES + caller.getBytes(UTF_8).length;
        int keyTextBytes = keyText.isEmpty() ? 0 : KEY_TEXT_HEADER_BYTES + keyText.length();
        return callerBytes + keyTextBytes + senderBytes(owner, key) + SUBMIT_BYTES + length;
    }

    private static int senderBytes(Owner owner, @Nullable RequestKey key) {
        return (key == null ? 0 : KEY_BYTES) + (owner.isNone() ? 0 : OWNER_BYTES);
    }

    private static int bodyBytes(Input input) {
        if (input instanceof Input.FireTimers) {
            return FIRE_TIMERS_BYTES;
        } else if (input instanceof Input.ChangeKeyLimits change) {
            return change.isLegacy()
                    ? 1 + Long.BYTES * LegacyKeyLimits.encode(change.limits()).length
                    : KEY_LIMITS_AT_LEVEL_BYTES;
        } else if (input instanceof Input.ChangeSettings) {
            return CHANGE_SETTINGS_BYTES;
        } else if (input instanceof Input.ChangeOutputLimit) {
            return CHANGE_OUTPUT_LIMIT_BYTES;
        } else if (input instanceof Input.ChangeExpiredIds) {
            return CHANGE_EXPIRED_IDS_BYTES;
        } else if (input instanceof Input.Activate activate) {
            return activate.jar() == DeployedJars.CONFIGURED ? ACTIVATE_BYTES : ACTIVATE_JAR_BYTES;
        } else if (input instanceof Input.ExpireReplies) {
            return EXPIRE_REPLIES_BYTES;
        } else if (input instanceof Input.Downtime) {
            return DOWNTIME_BYTES;
        } else if (input instanceof Input.Skip) {
            return SKIP_BYTES;
        } else if (input instanceof Input.Decision) {
            return DECISION_BYTES;
        }
        return TWO_LONGS_BYTES;
    }

    /** Writes the entry header to an empty buffer. */
    public static void writeHeader(ByteBuffer out, long timestampNanos, int inputs) {
        out.put(FORMAT).putLong(timestampNanos).putInt(inputs);
    }

    /** Appends an input, except for the payload of a submitted one. */
    public static void write(ByteBuffer out, Input input) {
        writeCaller(out, input instanceof Input.Submit submit ? submit.caller() : "");
        writeKeyText(out, input instanceof Input.Submit submit ? submit.keyText() : "");
        writeSender(out, input.owner(), input instanceof Input.Submit submit ? submit.key() : null);
        if (input instanceof Input.Submit submit) {
            writeSubmit(
                    out,
                    submit.clientId(),
                    submit.sessionId(),
                    submit.requestNumber(),
                    submit.acknowledgedThrough(),
                    submit.skip(),
                    submit.level(),
                    submit.length());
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
            writeKeyLimits(out, change.limits(), change.isLegacy());
        } else if (input instanceof Input.ChangeOutputLimit change) {
            out.put(CHANGE_OUTPUT_LIMIT).putInt(change.bytes());
        } else if (input instanceof Input.ChangeExpiredIds change) {
            out.put(CHANGE_EXPIRED_IDS).putInt(change.rule().code());
        } else if (input instanceof Input.Checkpoint checkpoint) {
            out.put(CHECKPOINT).putLong(checkpoint.sequence()).putLong(checkpoint.chainDigest());
        } else if (input instanceof Input.StateCheckpoint agreed) {
            // Older versions ignore a checkpoint with a negative sequence.
            out.put(CHECKPOINT).putLong(-agreed.sequence()).putLong(agreed.digest());
        } else if (input instanceof Input.Decision decision) {
            out.put(DECISION)
                    .put(decision.kind().code)
                    .putLong(decision.sequence())
                    .putLong(decision.digest());
            Skips.Skip skip = decision.skip();
            out.putLong(skip == null ? 0 : skip.term())
                    .putLong(skip == null ? 0 : skip.index())
                    .putLong(skip == null ? 0 : skip.position());
        } else if (input instanceof Input.Activate activate && activate.jar() != DeployedJars.CONFIGURED) {
            out.put(ACTIVATE_JAR).putInt(activate.from()).putInt(activate.to()).putLong(activate.jar());
        } else if (input instanceof Input.Activate activate) {
            out.put(ACTIVATE).putInt(activate.from()).putInt(activate.to());
        } else if (input instanceof Input.ExpireReplies expire) {
            out.put(EXPIRE_REPLIES).putLong(expire.ageNanos());
        } else if (input instanceof Input.Downtime downtime) {
            out.put(DOWNTIME).putLong(downtime.lengthNanos());
        } else if (input instanceof Input.Skip skip) {
            out.put(skip.kind().code).putLong(skip.position());
        } else if (input instanceof Input.Running running) {
            // Older versions decode this, too, as a keep-alive for an unknown session.
            out.put(KEEP_ALIVE).putLong(NO_CLIENT).putLong(running.version());
        }
    }

    private static void writeKeyLimits(ByteBuffer out, KeyLimits limits, boolean isLegacy) {
        if (isLegacy) {
            out.put(limits.isCompact() ? CHANGE_COMPACT_KEY_LIMITS : CHANGE_KEY_LIMITS);
            Arrays.stream(LegacyKeyLimits.encode(limits)).forEach(out::putLong);
        } else {
            out.put(KEY_LIMITS_AT_LEVEL).putInt(limits.format().featureLevel);
            out.putLong(limits.minRetentionNanos()).putLong(limits.retentionNanos());
            out.putLong(limits.bytesMax()).putLong(limits.softBytesMax());
        }
    }

    /** Returns a copy of an entry with one more input, which has no payload, before the others. */
    static byte[] prepend(Input input, byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry);
        ByteBuffer out = ByteBuffer.allocate(entry.length + sizeBytes(input));
        byte format = in.get();
        long timestampNanos = in.getLong();
        int inputs = in.getInt();
        out.put(format).putLong(timestampNanos).putInt(inputs + 1);
        write(out, input);
        return out.put(in).array();
    }

    /** Appends the caller of a submitted input, if it has one. {@link #writeKeyText} comes next. */
    public static void writeCaller(ByteBuffer out, String caller) {
        if (!caller.isEmpty()) {
            byte[] name = caller.getBytes(UTF_8);
            out.put(CALLER).putShort((short) name.length).put(name);
        }
    }

    /** Appends a well-formed idempotency key, unless it is empty. {@link #writeSender} must follow with its hash. */
    public static void writeKeyText(ByteBuffer out, String keyText) {
        if (!keyText.isEmpty()) {
            out.put(KEY_TEXT).put((byte) keyText.length());
            for (int i = 0; i < keyText.length(); i++) {
                out.put((byte) keyText.charAt(i));
            }
        }
    }

    /** Returns the position after what {@link #writeKeyText} has written at {@code start}. */
    public static int keyTextEnd(byte[] bytes, int start) {
        return start + KEY_TEXT_HEADER_BYTES + Byte.toUnsignedInt(bytes[start + 1]);
    }

    /** Appends what precedes an input: its idempotency key and its owner, if it has them. */
    public static void writeSender(ByteBuffer out, Owner owner, @Nullable RequestKey key) {
        if (key != null) {
            out.put(KEY).putLong(key.high()).putLong(key.low());
        }
        if (!owner.isNone()) {
            out.put(OWNER).putLong(owner.high()).putLong(owner.low());
        }
    }

    /** Appends the fields of an {@link Input.Submit} after {@link #writeSender}. The payload must follow. */
    public static void writeSubmit(
            ByteBuffer out,
            long clientId,
            long sessionId,
            long requestNumber,
            long acknowledgedThrough,
            boolean skip,
            ReleaseLevel level,
            int length) {
        out.put(SUBMIT).putLong(clientId).putLong(sessionId);
        out.putLong(requestNumber).putLong(acknowledgedThrough);
        out.put((byte) ((skip ? SKIP : 0) | code(level) << LEVEL_SHIFT)).putInt(length);
    }

    /**
     * Validates an entry, and wraps it.
     *
     * @param bytes the whole entry; the batch keeps the array, so it must not be modified
     * @throws IllegalArgumentException if the entry is malformed
     */
    public static InputBatch decode(long term, long index, byte[] bytes) {
        InputReader reader = new InputReader(index, bytes);
        boolean needsCommit = false;
        Input.Downtime downtime = null;
        while (reader.next()) {
            needsCommit |= reader.isSubmit()
                    ? reader.level() == ReleaseLevel.COMMITTED
                    : reader.input() instanceof Input.OpenSession;
            if (!reader.isSubmit() && reader.input() instanceof Input.Downtime found) {
                downtime = found;
            }
        }
        return new InputBatch(term, index, reader.timestampNanos(), needsCommit, downtime, bytes);
    }

    /** Encodes a per-request release level. 0 means no override, as in entries that predate this field. */
    private static int code(ReleaseLevel level) {
        return level == ReleaseLevel.LOCAL ? 0 : level.code();
    }
}
