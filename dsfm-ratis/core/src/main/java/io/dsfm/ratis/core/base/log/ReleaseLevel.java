package io.dsfm.ratis.core.base.log;

import java.util.List;
import java.util.Locale;

/** When a result may be released, from strictest to earliest. The codes are persisted and must not change. */
public enum ReleaseLevel {
    /** The input and its checkpoint are committed: a majority has fsynced both. The result is final. */
    COMMITTED(1),
    /**
     * A majority that includes the leader has appended and executed the input and its checkpoint, but may not have
     * fsynced them. Survives the simultaneous failure of any minority, but not a simultaneous crash of a majority.
     */
    COVERED(2),
    /** The leader has appended and executed the input while holding its lease. Confirmed or revoked later. */
    LOCAL(3);

    private static final List<ReleaseLevel> LEVELS = List.of(values());

    private final int code;

    ReleaseLevel(int code) {
        this.code = code;
    }

    /** Returns the code used in messages and files. */
    public int code() {
        return code;
    }

    public static ReleaseLevel of(int code) {
        for (ReleaseLevel level : LEVELS) {
            if (level.code == code) {
                return level;
            }
        }
        throw new IllegalArgumentException("unknown release level: code=" + code + ", accepted: 1 to 3");
    }

    public static ReleaseLevel stricter(ReleaseLevel one, ReleaseLevel other) {
        return one.code <= other.code ? one : other;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
