package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A leader's schedule of snapshots for one term. It decides whom to poll, who may pause for a snapshot, and where the
 * leader's own snapshot comes from.
 *
 * <ul>
 *   <li>One voter pauses at a time, and the one that has waited longest goes first. Non-voters need no turn.
 *   <li>A turn waits for a voter that is catching up if the group would otherwise have no executing quorum. It does not
 *       wait for a voter that is down: a paused follower still stores entries, so they still commit.
 *   <li>The leader fetches a member's snapshot, and orders one if none is recent enough. It pauses only if no member
 *       can supply one.
 *   <li>One member can hold up the others only for a bounded time, so that their logs stay bounded.
 * </ul>
 *
 * <p>The schedule affects latency, never safety. A lost or repeated grant costs a delay or an extra snapshot.
 *
 * <p>Threading: one thread at a time. No I/O and no clock.
 */
final class SnapshotTurns {

    /** Stands for an index when no snapshot is needed or granted. */
    static final long NONE = -1;

    /** A member that has not replied for this long is down, and one that has not advanced for this long is stuck. */
    static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** After this long, a paused voter may be hung, and no longer holds up the others. */
    static final long TURN_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
    /** After this long, a voter may never catch up, and no longer holds up the others. */
    static final long CATCH_UP_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The poll interval while no snapshot is needed or in progress. */
    static final long IDLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The same while all members say in their progress reports that they have no news. */
    static final long QUIET_POLL_NANOS = SILENT_NANOS / 2;
    /** A member is behind if it has not executed what was committed one to two of these intervals ago. */
    static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A member that has let the leader down this often is not asked again for the same snapshot. */
    private static final int STRIKES_MAX = 2;

    /** What a member is doing. The names are those of {@code peer.proto}. */
    enum Phase {
        /** It executes entries and needs no snapshot. */
        IDLE,
        /** It executes entries and waits for a turn. */
        WAITING,
        /** An instance is paused to write a snapshot. */
        PAUSED,
        /** It executes entries while a snapshot is in progress. */
        WORKING,
        /** It is loading a snapshot. */
        RESTORING,
        /** It has no healthy instance, or runs a version that takes no part in this schedule. */
        UNABLE
    }

    /**
     * A member's reply to a poll.
     *
     * @param newest the last entry of its newest snapshot
     * @param failures the number of its snapshots that have failed
     * @param isDiverged whether its state is known to differ from the leader's
     */
    record Report(Phase phase, long executedIndex, EntryId newest, long failures, boolean isDiverged) {

        static final Report UNABLE = new Report(Phase.UNABLE, 0, EntryId.NONE, 0, false);
    }

    /** A poll to send. Unless it is {@link #NONE}, {@code grantIndex} grants a turn for a snapshot of that index. */
    record Poll(String node, long grantIndex) {}

    record Source(String node, EntryId entry) {}

    private static final class Member {
        final String node;
        boolean isVoter;
        Report report = Report.UNABLE;
        Phase phase = Phase.UNABLE;
        long phaseNanos;
        /** Whether a poll has been answered or has failed. */
        boolean isKnown;

        boolean isAnswering;
        long heardNanos;
        boolean isPolled;
        long polledNanos;
        /** A grant for the next poll. */
        long grantIndex = NONE;
        /** The index that it should have executed when it received the last poll. */
        long dueIndex;

        boolean isBehind;
        long behindNanos;
        long advancedNanos;
        /** Whether it has paused and not caught up since. */
        boolean isAfterPause;

        int strikes;
        /** Whether its newest snapshot was rejected, and it has not been told to write another. */
        boolean isRejected;

        Member(String node, long nowNanos) {
            this.node = node;
            heardNanos = nowNanos;
            polledNanos = nowNanos - IDLE_POLL_NANOS;
        }
    }

    private final Map<String, Member> members = new LinkedHashMap<>();
    private int voters = 1;
    private long nowNanos;
    private long neededIndex = NONE;
    /** Since when the leader has been waiting. Earlier reports cannot tell whether a member is stuck. */
    private long neededNanos;

    private long damagedIndex = NONE;
    private boolean expectsNews = true;

    private long recentCommitIndex;
    private long olderCommitIndex;
    private long sampledNanos;

    SnapshotTurns(long nowNanos, long committedIndex) {
        this.nowNanos = nowNanos;
        sampledNanos = nowNanos;
        recentCommitIndex = committedIndex;
        olderCommitIndex = committedIndex;
    }

    /** Sets the members other than the leader, and the ids of all voters. */
    void onMembers(Collection<String> others, Collection<String> voterIds) {
        members.keySet().retainAll(others);
        for (String node : others) {
            members.computeIfAbsent(node, added -> new Member(added, nowNanos)).isVoter = voterIds.contains(node);
        }
        voters = voterIds.size();
    }

    /** Sets the last entry that the leader cannot read from its log, or {@link #NONE}. */
    void onDamagedThrough(long index) {
        damagedIndex = index;
    }

    void expectNews(boolean expects) {
        expectsNews = expects;
    }

    /**
     * Advances the schedule, and returns the polls to send.
     *
     * @param needed the index that the leader is waiting to have a snapshot of, or {@link #NONE}
     */
    List<Poll> tick(long now, long committedIndex, long needed) {
        nowNanos = now;
        neededNanos = neededIndex == NONE ? now : neededNanos;
        neededIndex = needed;
        if (now - sampledNanos >= LAG_NANOS) {
            sampledNanos = now;
            olderCommitIndex = recentCommitIndex;
            recentCommitIndex = committedIndex;
        }
        boolean isActive = needed != NONE
                || !nodes(member -> isInProgress(member) || isBusy(member)).isEmpty();
        if (isActive) {
            answering(member -> !member.isVoter && member.phase == Phase.WAITING)
                    .toList()
                    .forEach(this::grant);
            nextTurn().ifPresent(this::grant);
        }

        List<Poll> polls = new ArrayList<>();
        for (Member member : members.values()) {
            boolean isUrgent = isActive && member.isAnswering && member.phase != Phase.UNABLE;
            boolean isQuiet = !expectsNews && member.isAnswering && member.phase == Phase.IDLE;
            long idleNanos = isQuiet ? QUIET_POLL_NANOS : IDLE_POLL_NANOS;
            long intervalNanos = member.isPolled ? SILENT_NANOS : isUrgent ? 0 : idleNanos;
            if (now - member.polledNanos >= intervalNanos) {
                polls.add(new Poll(member.node, member.grantIndex));
                member.grantIndex = NONE;
                member.isPolled = true;
                member.polledNanos = now;
                member.dueIndex = olderCommitIndex;
            }
        }
        return polls;
    }

    /** A voter that has not reported yet may hold a turn from the previous leader. */
    private boolean mayHoldTurn(Member member) {
        boolean isInTurn = member.phase == Phase.PAUSED && nowNanos - member.phaseNanos < TURN_NANOS_MAX;
        return member.isVoter && (!member.isKnown || (isInTurn && !mayNeedLeadersSnapshot(member)));
    }

    private Optional<Member> nextTurn() {
        if (anyHeard(this::mayHoldTurn)) {
            return Optional.empty();
        }
        Optional<Member> waiting = answering(member -> member.phase == Phase.WAITING && mayPause(member))
                .max(Comparator.comparingLong(member -> nowNanos - member.phaseNanos));
        boolean mustOrder = neededIndex != NONE && source().isEmpty() && !anyHeard(this::isWritingForLeader);
        if (waiting.isPresent() || !mustOrder) {
            return waiting;
        }
        return answering(member -> isUsable(member) && member.phase == Phase.IDLE && hasNeeded(member))
                .filter(this::mayPause)
                .min(Comparator.<Member>comparingInt(member -> member.strikes)
                        .thenComparing(member -> !member.isVoter));
    }

    private boolean isWritingForLeader(Member member) {
        return isUsable(member)
                && isInProgress(member)
                && !mayNeedLeadersSnapshot(member)
                && nowNanos - member.phaseNanos < TURN_NANOS_MAX;
    }

    /** Whether a member may lack entries that the leader cannot read. No majority could confirm a snapshot of its old state. */
    private boolean mayNeedLeadersSnapshot(Member member) {
        return member.report.executedIndex() < damagedIndex;
    }

    private boolean mayPause(Member member) {
        if (isCatchingUp(member) || mayNeedLeadersSnapshot(member)) {
            return false;
        }
        long executing = 1
                + heard(other -> other != member && other.isVoter && isExecuting(other))
                        .count();
        return !member.isVoter || executing > voters / 2 || !anyHeard(other -> other.isVoter && isCatchingUp(other));
    }

    private void grant(Member member) {
        // Its own turn also serves the leader, unless that would make it wait for entries.
        member.grantIndex = neededIndex != NONE && hasNeeded(member) ? neededIndex : 0;
        member.isRejected = false;
        enter(member, Phase.PAUSED);
    }

    private void enter(Member member, Phase phase) {
        if (phase == member.phase) {
            return;
        }
        if (member.phase == Phase.PAUSED || member.phase == Phase.RESTORING || phase == Phase.RESTORING) {
            member.behindNanos = nowNanos;
            member.advancedNanos = nowNanos;
        }
        member.phase = phase;
        member.phaseNanos = nowNanos;
        member.isAfterPause |= phase == Phase.PAUSED;
    }

    void onReport(String node, Report report) {
        Member member = members.get(node);
        if (member == null) {
            return;
        }
        if (member.isKnown && report.failures() > member.report.failures()) {
            member.strikes = STRIKES_MAX;
        }
        if (member.isKnown && report.executedIndex() > member.report.executedIndex()) {
            member.advancedNanos = nowNanos;
        } else if (!member.isKnown) {
            member.advancedNanos = nowNanos - SILENT_NANOS;
        }
        boolean isBehind = report.executedIndex() < member.dueIndex;
        if (isBehind && !member.isBehind) {
            member.behindNanos = nowNanos;
        }
        member.isBehind = isBehind;
        member.report = report;
        member.isKnown = true;
        member.isAnswering = true;
        member.isPolled = false;
        member.heardNanos = nowNanos;
        if (member.grantIndex == NONE) { // otherwise the report predates the grant
            enter(member, report.phase());
            member.isAfterPause &= isBehind || report.phase() == Phase.PAUSED;
        }
    }

    /** Records that a poll has failed. */
    void onUnreachable(String node) {
        Member member = members.get(node);
        if (member != null) {
            member.isKnown = true;
            member.isAnswering = false;
            member.isPolled = false;
        }
    }

    /** Records that the leader could not use a member's snapshot. */
    void onRejected(String node) {
        Member member = members.get(node);
        if (member != null) {
            member.strikes++;
            member.isRejected = true;
        }
    }

    /** Records that a member waits for the leader's snapshot, so that the leader does not wait for that member's in turn. */
    void onSupplyRequested(String node) {
        Member member = members.get(node);
        if (member != null) {
            member.strikes = STRIKES_MAX;
        }
    }

    /** Records that a member cannot restore a snapshot. Another copy may have the same writer, so the leader writes the next one. */
    void onCopyRefused() {
        members.values().forEach(member -> member.strikes = STRIKES_MAX);
    }

    /** Records that the leader needs no snapshot, so that every member gets a new chance with the next one. */
    void onSatisfied() {
        members.values().forEach(member -> member.strikes = 0);
    }

    /** Returns a snapshot that meets the leader's need: a voter's if possible, and then the newest. */
    Optional<Source> source() {
        return answering(member -> neededIndex != NONE
                        && isUsable(member)
                        && !member.isRejected
                        // After a rejection, wait until it has replaced the file.
                        && (member.strikes == 0 || !isInProgress(member))
                        && member.phase != Phase.RESTORING
                        && member.report.newest().index() >= Math.max(1, neededIndex))
                .max(Comparator.<Member, Boolean>comparing(member -> member.isVoter)
                        .thenComparingLong(member -> member.report.newest().index()))
                .map(member -> new Source(member.node, member.report.newest()));
    }

    /** Whether a member has the needed snapshot, or may still get to it. */
    private boolean maySupply(Member member) {
        if (!member.isKnown) {
            return true;
        }
        if (!isUsable(member)) {
            return false;
        }
        // One entry can take long, for example a conversion, or a rollback that restores a snapshot.
        boolean mayCatchUp =
                nowNanos - neededNanos < CATCH_UP_NANOS_MAX || nowNanos - member.advancedNanos < CATCH_UP_NANOS_MAX;
        if (hasNeeded(member) || member.phase == Phase.RESTORING) {
            return true;
        }
        return (isInProgress(member) || mayCatchUp) && !mayNeedLeadersSnapshot(member);
    }

    /** Whether no member is going to supply a snapshot, so that the leader has to write its own. */
    boolean isLeaderAlone() {
        boolean isAnyComing = anyHeard(this::maySupply);
        // A leader that hears from no other voter is about to step down, or its followers are about to return.
        // If neither happens, its log must still be compacted.
        return !isAnyComing
                && (voters == 1
                        || nowNanos - neededNanos >= CATCH_UP_NANOS_MAX
                        || answering(member -> member.isVoter).findAny().isPresent());
    }

    /** Returns the members that are paused for a snapshot, or still catching up after one. */
    Set<String> busy() {
        return nodes(this::isBusy);
    }

    Set<String> in(Phase phase) {
        return nodes(member -> member.phase == phase);
    }

    Map<String, Long> executedIndices() {
        Map<String, Long> indices = new HashMap<>();
        members.forEach((node, member) -> indices.put(node, member.report.executedIndex()));
        return indices;
    }

    private boolean isBusy(Member member) {
        return member.phase == Phase.PAUSED
                || member.isAfterPause && nowNanos - member.behindNanos < CATCH_UP_NANOS_MAX;
    }

    private static boolean isInProgress(Member member) {
        return member.phase == Phase.WAITING || member.phase == Phase.PAUSED || member.phase == Phase.WORKING;
    }

    private static boolean isUsable(Member member) {
        return member.phase != Phase.UNABLE && !member.report.isDiverged() && member.strikes < STRIKES_MAX;
    }

    private boolean hasNeeded(Member member) {
        return member.report.executedIndex() >= neededIndex;
    }

    private static boolean isExecuting(Member member) {
        return member.isAnswering
                && !member.isBehind
                && member.phase != Phase.PAUSED
                && member.phase != Phase.RESTORING;
    }

    private boolean isCatchingUp(Member member) {
        boolean isAdvancing = member.isBehind && nowNanos - member.advancedNanos < SILENT_NANOS;
        return member.isAnswering
                && (isAdvancing || member.phase == Phase.RESTORING)
                && nowNanos - member.behindNanos < CATCH_UP_NANOS_MAX;
    }

    /** The ids of the matching members that are not known to be down. Runs on every tick, so it avoids streams. */
    private Set<String> nodes(Predicate<Member> condition) {
        Set<String> nodes = new HashSet<>();
        for (Member member : members.values()) {
            if (isHeard(member) && condition.test(member)) {
                nodes.add(member.node);
            }
        }
        return nodes;
    }

    private boolean isHeard(Member member) {
        return nowNanos - member.heardNanos < SILENT_NANOS;
    }

    /** The matching members that are not known to be down. */
    private Stream<Member> heard(Predicate<Member> condition) {
        return members.values().stream().filter(this::isHeard).filter(condition);
    }

    private boolean anyHeard(Predicate<Member> condition) {
        return heard(condition).findAny().isPresent();
    }

    /** The matching members that answered their last poll. */
    private Stream<Member> answering(Predicate<Member> condition) {
        return heard(condition).filter(member -> member.isAnswering);
    }
}
