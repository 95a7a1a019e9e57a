package io.dsfm.ratis.cluster;

import java.util.Set;

/**
 * An unexpected exit of a node process.
 *
 * @param node the node id
 * @param exitStatus the exit status; 128 + N if the process was killed by signal N
 * @param logTail the last lines of the node's output
 */
public record NodeDeath(String node, int exitStatus, String logTail) {

    private static final int SIGNALLED = 128;

    /** SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE and SIGSEGV: the JVM crashed. A node without memory exits as on SIGABRT. */
    private static final Set<Integer> CRASH_SIGNALS = Set.of(4, 5, 6, 7, 8, 11);

    /** Returns whether an external signal, such as SIGKILL, killed the process. */
    public boolean bySignal() {
        return exitStatus > SIGNALLED && !CRASH_SIGNALS.contains(exitStatus - SIGNALLED);
    }

    /** Returns a one-line summary followed by the log tail. */
    @Override
    public String toString() {
        return "a node exited unexpectedly: node=" + node + ", exitStatus=" + exitStatus + "\n" + logTail;
    }
}
