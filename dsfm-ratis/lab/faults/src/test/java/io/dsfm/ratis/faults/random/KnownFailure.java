package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures that today's nodes are known to have, by their causes and symptoms. A match is a strong hint, and not a diagnosis.
 * Delete an entry with its fix.
 */
enum KnownFailure {
    /** A leader whose disk hangs stays the leader, and holds up the followers, the subscribers and finally the results. */
    HUNG_LEADER_DISK,
    /** A follower cannot catch up past a damaged entry in the leader's log. */
    DAMAGED_LEADER_LOG,
    /** A disk that was full for a moment leaves the result store off, and a restart then discards the results. */
    FULL_DISK_LOSES_RESULTS,
    /** The log is compacted behind snapshots that one faulty variant has written. */
    ONE_SNAPSHOT_WRITER,
    /** A slow digest turns the comparison off, so a wrong state spreads by a snapshot, and wins the majority. */
    SLOW_DIGEST_SPREADS_STATE,
    /** Two correct variants deadlock, because the slower one is quarantined, and its rebuild needs a result. */
    SLOW_VARIANT_DEADLOCK,
    /** The leader is lost after a settled tie, before the followers have rebuilt their second instance. */
    LEADER_LOST_AFTER_TIE,
    /** Two variants fail on different inputs, and neither is rebuilt. */
    TWO_BUGS_DEADLOCK,
    /** A subscriber stays on a node that has no healthy instance. */
    SUBSCRIBER_ON_QUARANTINED_NODE,
    /** The leader of a stuck group is ready. */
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
        boolean lacksInstance = violation.mentions("(stopped|quarantined) at");
        long faultyVariants = plan.bugs().stream()
                .filter(Bug::isHarmful)
                .map(Bug::owner)
                .distinct()
                .count();
        return switch (this) {
            case HUNG_LEADER_DISK -> isLate && violation.mentions("hung-disk.*]: LEADER");
            case DAMAGED_LEADER_LOG -> isLate && violation.mentions("flipped-bit.*]: LEADER");
            case FULL_DISK_LOSES_RESULTS ->
                check == Check.RETENTION && outcome.hasLogged("keeping results in memory only");
            case ONE_SNAPSHOT_WRITER ->
                has(plan, "wrong writeSnapshot")
                        && (check == Check.BACKUP || (isLate && outcome.hasLogged("cannot load it")));
            case SLOW_DIGEST_SPREADS_STATE ->
                check == Check.CORRECT_RESULT && has(plan, "corrupting execute") && outcome.hasLogged("slow digest");
            case SLOW_VARIANT_DEADLOCK ->
                isStuck && lacksInstance && plan.layout() == Layout.PAIR_AGREE && faultyVariants == 0;
            case LEADER_LOST_AFTER_TIE ->
                isStuck
                        && lacksInstance
                        && plan.layout() == Layout.PAIR_AGREE
                        && outcome.coverage().paths().containsKey(Coverage.DISPUTE_SETTLED);
            case TWO_BUGS_DEADLOCK -> isStuck && faultyVariants == 2;
            case SUBSCRIBER_ON_QUARANTINED_NODE -> check == Check.SUBSCRIBER && lacksInstance;
            case STUCK_BUT_READY -> check == Check.FALSE_READY;
        };
    }

    private static boolean has(Plan plan, String kind) {
        return plan.steps().stream().anyMatch(step -> step.kind().equals(kind));
    }
}
