package io.dsfm.ratis.core.base.replica;

/**
 * The sessions that are next to expire, from which a leader tells whether the log needs its first downtime.
 *
 * @param openHeardNanos the earliest log time at which an open session was last heard, or {@link #NO_SESSION}
 * @param resumableHeardNanos the same among the open and closed sessions that another process may resume
 * @param isCrowded whether the limit on sessions may soon displace a resumable session, or lock out an owner
 */
public record IdleSessions(long openHeardNanos, long resumableHeardNanos, boolean isCrowded) {

    /** Later than any log time, so that its age is never positive. */
    public static final long NO_SESSION = Long.MAX_VALUE;

    public static final IdleSessions NONE = new IdleSessions(NO_SESSION, NO_SESSION, false);
}
