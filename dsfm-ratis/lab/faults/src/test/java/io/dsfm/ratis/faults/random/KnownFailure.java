package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Bug.Harm;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Target;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The failures that today's nodes are known to have. Each needs both its cause and its symptom, so that it hides as little else as
 * possible. The first match counts. Delete an entry with its fix, and add the bug to {@code injected-bugs.txt}.
 */
enum KnownFailure {
    /** A leader whose disk hangs stays the leader, and holds up the followers, the subscribers and finally the results. */
    HUNG_LEADER_DISK,
    /** A follower cannot catch up past a damaged entry in the leader's log. */
    DAMAGED_LEADER_LOG,
    /** A disk that was full for a moment leaves the result store off, so the node no longer serves its earlier results. */
    FULL_DISK_LOSES_RESULTS,
    /** One faulty variant has written the snapshots of a group that also runs correct ones, and no quorum can restore them. */
    ONE_SNAPSHOT_WRITER,
    /** A node or a backup has a snapshot with wrong bytes or a wrong digest, and nothing replaces it. */
    BAD_SNAPSHOT_STAYS,
    /** A node does not start although only one of its variants fails. */
    VARIANT_FAILS_ITS_NODE,
    /** One hung instance holds up the healthy ones on its node, at a snapshot's installation or once its queue is full. */
    HUNG_INSTANCE_BLOCKS_ITS_NODE,
    /** A slow digest turns the comparison off, so a wrong state spreads by a snapshot, and wins the majority. */
    WRONG_STATE_WINS_MAJORITY,
    /** The same under {@code agree:2}, where a restart gives one instance's state to all on its node. */
    WRONG_STATE_GAINS_AGREEMENT,
    /** Two correct variants deadlock, because the slower one is quarantined, and its rebuild needs a result. */
    SLOW_VARIANT_DEADLOCK,
    /** The leader is lost after a settled tie, before the followers have rebuilt their second instance. */
    LEADER_LOST_AFTER_TIE,
    /** Two variants fail on different inputs, and neither is rebuilt. */
    TWO_BUGS_DEADLOCK,
    /** A leader that is cut off during its graceful shutdown never stops. It is rare, and its cause is not known. */
    CUT_OFF_SHUTDOWN_HANGS,
    /** The leader is ready, although a faulty variant or disk keeps the group from serving. */
    STUCK_BUT_READY;

    private static final String QUARANTINED = "(stopped|quarantined) at";

    private static final Set<String> CALLED_AT_START = Set.of(
            "create",
            "close",
            "restoreSnapshot",
            "digest",
            "onActiveVersion",
            "hasBackgroundWork",
            "mark",
            "forgetBefore");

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
        boolean isPairStuck = isStuck && plan.layout() == Layout.PAIR_AGREE && violation.mentions(QUARANTINED);
        boolean hasBadSnapshot = has(plan, "wrong (writeSnapshot|digest)")
                && (outcome.hasLogged("cannot load it") || check == Check.BACKUP);
        boolean hasStateSpread = check == Check.CORRECT_RESULT
                && plan.bugs().stream().anyMatch(bug -> bug.harm() == Harm.WRONG_STATE)
                && outcome.hasLogged("slow digest");
        // That node may have just stepped down.
        boolean hasHungLeader = plan.steps().stream()
                .anyMatch(step -> step.action() == Action.HUNG_DISK
                        && step.target() == Target.LEADER
                        && step.atMillis() == Step.ON_RECOVERY);
        long faultyVariants = plan.bugs().stream()
                .filter(Bug::isHarmful)
                .map(Bug::owner)
                .distinct()
                .count();
        return switch (this) {
            case HUNG_LEADER_DISK -> isLate && violation.mentions(hasHungLeader ? "hung-disk" : "hung-disk.*]: LEADER");
            case DAMAGED_LEADER_LOG ->
                isLate && violation.mentions("flipped-bit.*]: LEADER") && outcome.hasLogged("cannot read a log entry");
            case FULL_DISK_LOSES_RESULTS ->
                check == Check.RETENTION && plan.has(Action.FULL_DISK) && outcome.hasLogged("results in memory only");
            case ONE_SNAPSHOT_WRITER -> hasBadSnapshot && isStuck && has(plan, "wrong writeSnapshot");
            case BAD_SNAPSHOT_STAYS -> hasBadSnapshot && (isLate || check == Check.BACKUP);
            case VARIANT_FAILS_ITS_NODE ->
                isLate
                        && check != Check.COLD_RESTART
                        && plan.bugs().stream()
                                .anyMatch(bug -> bug.isHarmful() && CALLED_AT_START.contains(bug.method()))
                        && violation.mentions("\\[]: (no status|.* restoring at)");
            case HUNG_INSTANCE_BLOCKS_ITS_NODE ->
                isLate
                        && has(plan, "hanging .*")
                        && plan.layout().variantsOn("n1").size() > 1
                        && violation.mentions("restoring at|execution is slow or stalled");
            case WRONG_STATE_WINS_MAJORITY -> hasStateSpread && plan.policy().equals("majority");
            case WRONG_STATE_GAINS_AGREEMENT -> hasStateSpread && plan.policy().equals("agree:2");
            case SLOW_VARIANT_DEADLOCK -> isPairStuck && faultyVariants == 0 && outcome.hasLogged("reason=STALLED");
            case LEADER_LOST_AFTER_TIE -> isPairStuck && outcome.hasLoggedInOrder("TEST decided", "this node leads");
            case TWO_BUGS_DEADLOCK ->
                isStuck && faultyVariants == 2 && violation.mentions("majority|too few|" + QUARANTINED);
            case CUT_OFF_SHUTDOWN_HANGS ->
                check == Check.SHUTDOWN && has(plan, "restart.*") && has(plan, "pause|.*partition");
            case STUCK_BUT_READY ->
                check == Check.FALSE_READY && (faultyVariants > 0 || violation.mentions("hung-disk|flipped-bit"));
        };
    }

    private static boolean has(Plan plan, String kindRegex) {
        return plan.steps().stream().anyMatch(step -> step.kind().matches(kindRegex));
    }
}
