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
        /** A node has become the leader before it had executed a released result. */
        LEADER_BEHIND,
        /** A term has two leaders, or a node has voted twice, or for a log that lacks a committed entry of its own. */
        VOTE,
        /** Two nodes count different voters at one index. */
        VOTERS,
        /** A reply, an answer or a stream has shown an input that is not on a majority's disks. */
        DURABILITY,
        /** A condition's promise of progress does not hold. */
        CONDITION,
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
        /** A healthy node cannot lead, or fires no timer while it does. */
        ROTATION,
        /** A node has exited without a fault in its disk or its variants. */
        EXIT,
        /** Nothing explains a quarantine, a rebuild or a repair. */
        REPAIR,
        /** Nothing explains an election. */
        ELECTION,
        /** Nothing explains a failed request. */
        FAILED_REQUEST,
        /** A graceful shutdown does not end. */
        SHUTDOWN,
        /** The test itself has failed. */
        TEST
    }

    /** Whether a hiccup of the machine could be the cause, so that it counts only if a second run shows it too. */
    boolean needsConfirmation() {
        return switch (check) {
            case ELECTION, FAILED_REQUEST, CONDITION -> true;
            case REPAIR -> mentions("reason=STALLED");
            default -> false;
        };
    }

    boolean mentions(String regex) {
        return Pattern.compile(regex).matcher(detail).find();
    }

    @Override
    public String toString() {
        return Step.name(check) + ": " + detail;
    }
}
