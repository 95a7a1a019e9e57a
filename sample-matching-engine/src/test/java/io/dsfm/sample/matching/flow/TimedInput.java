package io.dsfm.sample.matching.flow;

/**
 * A timestamped input of a multi-client flow.
 *
 * @param caller empty for an anonymous client
 * @param nowNanos the log time, which never decreases
 * @param firesTimers whether due timers fire before this input; if false, they are late
 */
public record TimedInput(long clientId, String caller, long nowNanos, boolean firesTimers, byte[] command) {

    /** Creates an input of an anonymous client. */
    public TimedInput(long clientId, long nowNanos, boolean firesTimers, byte[] command) {
        this(clientId, "", nowNanos, firesTimers, command);
    }
}
