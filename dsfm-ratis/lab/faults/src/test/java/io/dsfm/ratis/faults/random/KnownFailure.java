package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures that today's nodes are known to have. Each needs both its cause and its symptom, so that it hides as little else as
 * possible. The first match counts. Delete an entry with its fix, and add the bug to {@code injected-bugs.txt}.
 */
enum KnownFailure {
    /** Nothing is refused above the capacity, so the backlog soon exceeds every deadline. */
    OVERLOAD_IS_NEVER_REFUSED {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return breaksPromiseOf(Action.OVERLOAD, violation);
        }
    },

    /** A small client's input waits behind all of a bulk client's. */
    BULK_CLIENT_STARVES_OTHERS {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return breaksPromiseOf(Action.BULK_CLIENT, violation);
        }
    },

    /** The leader refuses all inputs while any voter's heap is full. */
    ONE_FULL_HEAP_STOPS_THE_GROUP {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return breaksPromiseOf(Action.LEAK, violation);
        }
    },

    /** The commit index waits for the leader's own disk, and the leader does not hand over. */
    SLOW_LEADER_HOLDS_THE_GROUP_BACK {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return breaksPromiseOf(Action.SLOW_FSYNC, violation) && violation.mentions("slow-fsync leader");
        }
    },

    /** A follower's replies wait for its disk, so the leader misses its majority. */
    SLOW_DISKS_DEPOSE_THE_LEADER {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return outcome.plan().amountOf(Action.SLOW_FSYNC) >= 100 && violation.check() == Check.ELECTION;
        }
    },

    /** The fsyncs of a vote outlast the election timeout. */
    SLOW_DISKS_ELECT_NO_LEADER {
        @Override
        boolean matches(Outcome outcome, Violation violation) {
            return outcome.plan().amountOf(Action.SLOW_FSYNC) >= 100
                    && violation.check() == Check.PROGRESS
                    && !violation.mentions("LEADER,");
        }
    };

    private static boolean breaksPromiseOf(Action condition, Violation violation) {
        return violation.check() == Check.CONDITION && violation.mentions(": " + Step.name(condition) + " ");
    }

    static Optional<KnownFailure> of(Outcome outcome, Violation violation) {
        return Stream.of(values())
                .filter(known -> known.matches(outcome, violation))
                .findFirst();
    }

    abstract boolean matches(Outcome outcome, Violation violation);
}
