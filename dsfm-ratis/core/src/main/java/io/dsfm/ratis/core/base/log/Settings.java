package io.dsfm.ratis.core.base.log;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Settings that affect execution and are therefore replicated through the log.
 *
 * @param sessionTimeoutNanos the idle time, in log time, after which a session expires
 * @param sessionsMax the maximum number of open sessions
 * @param answersKept the maximum number of cached responses per session
 * @param answerBytesKept the maximum size of a session's cached responses; the newest is kept regardless of its size
 * @param digestInterval the instances' states are compared whenever the sequence is a multiple of this interval
 */
public record Settings(
        long sessionTimeoutNanos, int sessionsMax, int answersKept, int answerBytesKept, int digestInterval) {

    /** The settings in effect until a leader appends others. */
    public static final Settings INITIAL = new Settings(3_600_000_000_000L, 10_000, 4_096, 16 << 20, 1_000);

    public Settings {
        if (sessionTimeoutNanos < 1
                || sessionsMax < 1
                || answersKept < 1
                || answerBytesKept < 1
                || digestInterval < 1) {
            throw new IllegalArgumentException("settings must be above 0: sessionTimeoutNanos=" + sessionTimeoutNanos
                    + ", sessionsMax=" + sessionsMax + ", answersKept=" + answersKept + ", answerBytesKept="
                    + answerBytesKept + ", digestInterval=" + digestInterval);
        }
    }

    /** Returns settings that keep at least this many bytes of a session's responses. */
    public Settings keepingAtLeast(int bytes) {
        return bytes <= answerBytesKept
                ? this
                : new Settings(sessionTimeoutNanos, sessionsMax, answersKept, bytes, digestInterval);
    }

    public long digest() {
        long digest = Digest64.append(Digest64.mix(sessionTimeoutNanos), sessionsMax);
        return Digest64.append(Digest64.append(Digest64.append(digest, answersKept), answerBytesKept), digestInterval);
    }

    public void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(sessionTimeoutNanos);
        out.writeInt(sessionsMax);
        out.writeInt(answersKept);
        out.writeInt(answerBytesKept);
        out.writeInt(digestInterval);
    }

    public static Settings readFrom(DataInputStream in) throws IOException {
        try {
            return new Settings(in.readLong(), in.readInt(), in.readInt(), in.readInt(), in.readInt());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
