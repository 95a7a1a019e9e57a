package io.dsfm.ratis.core.base.log;

/**
 * Whether a group names the certified clients of its client ports. The mark is in the last three decimal digits of the session
 * timeout's nanoseconds. So every version carries it through snapshots, backups and restores, and it rules out no way back.
 * It has no effect on execution, and a leader up to version 1.2 removes it.
 */
public enum CallerMark {
    /** No leader has decided, or the nodes see no certificates. */
    NONE(0),
    /** The clients are anonymous, as up to version 1.1. */
    ANONYMOUS(1),
    /** A client's caller is the name in its certificate. */
    NAMED(2);

    private static final long UNIT_NANOS = 1_000;

    private final int code;

    CallerMark(int code) {
        this.code = code;
    }

    public static CallerMark of(Settings settings) {
        long code = settings.sessionTimeoutNanos() % UNIT_NANOS;
        if (code == ANONYMOUS.code) {
            return ANONYMOUS;
        }
        return code == NAMED.code ? NAMED : NONE;
    }

    /** Returns configured settings with this mark. */
    public Settings applyTo(Settings settings) {
        if (of(settings) == this) {
            return settings;
        }
        return new Settings(
                settings.sessionTimeoutNanos() / UNIT_NANOS * UNIT_NANOS + code,
                settings.sessionsMax(),
                settings.answersKept(),
                settings.answerBytesKept(),
                settings.digestInterval());
    }
}
