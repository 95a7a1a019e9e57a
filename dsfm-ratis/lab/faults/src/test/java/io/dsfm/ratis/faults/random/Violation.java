package io.dsfm.ratis.faults.random;

import java.util.regex.Pattern;

/** A promise that a run has seen broken. */
record Violation(Check check, String detail) {

    enum Check {
        /** One sequence has two results, or the history is not linearizable. */
        ONE_RESULT,
        /** A wrong result was released, although the layout promises correct ones. */
        CORRECT_RESULT,
        /** A backup cannot be restored. */
        BACKUP,
        /** A new client gets no results. */
        PROGRESS,
        /** A subscriber with the addresses of all nodes gets no results. */
        SUBSCRIBER,
        /** A healthy node does not catch up. */
        CATCH_UP,
        /** The group does not serve after a restart of all nodes. */
        COLD_RESTART,
        /** No node retains a result that is within the configured retention. */
        RETENTION,
        /** A group that serves nothing is ready. */
        FALSE_READY,
        /** A group of correct variants has halted. */
        FALSE_HALT,
        /** A node has exited without a fault in its disk or its variants. */
        EXIT,
        /** A graceful shutdown does not end. */
        SHUTDOWN,
        /** The test itself has failed. */
        TEST
    }

    boolean mentions(String regex) {
        return Pattern.compile(regex).matcher(detail).find();
    }

    @Override
    public String toString() {
        return Step.name(check) + ": " + detail;
    }
}
