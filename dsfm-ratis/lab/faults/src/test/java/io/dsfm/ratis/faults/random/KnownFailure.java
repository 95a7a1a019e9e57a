package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Target;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures that today's nodes are known to have. Each needs both its cause and its symptom, so that it hides as little else as
 * possible. The first match counts. Delete an entry with its fix, and add the bug to {@code injected-bugs.txt}.
 */
enum KnownFailure {
    /** A leader whose disk hangs stays the leader, and holds up the followers, the subscribers and finally the results. */
    HUNG_LEADER_DISK,
    /** The leader is ready, although a faulty disk keeps the group from serving. */
    STUCK_BUT_READY;

    static Optional<KnownFailure> of(Outcome outcome, Violation violation) {
        return Stream.of(values())
                .filter(known -> known.matches(outcome, violation))
                .findFirst();
    }

    private boolean matches(Outcome outcome, Violation violation) {
        Plan plan = outcome.effective();
        Check check = violation.check();
        boolean isStuck = check == Check.PROGRESS || check == Check.COLD_RESTART;
        boolean isLate = isStuck || check == Check.SUBSCRIBER || check == Check.CATCH_UP;

        // That node may have just stepped down.
        boolean hasHungLeader = plan.steps().stream()
                .anyMatch(step -> step.action() == Action.HUNG_DISK
                        && step.target() == Target.LEADER
                        && step.atMillis() == Step.ON_RECOVERY);

        return switch (this) {
            case HUNG_LEADER_DISK -> isLate && violation.mentions(hasHungLeader ? "hung-disk" : "hung-disk.*]: LEADER");
            case STUCK_BUT_READY -> check == Check.FALSE_READY && violation.mentions("hung-disk|flipped-bit");
        };
    }
}
