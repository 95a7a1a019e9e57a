package io.dsfm.ratis.core.sim;

import static io.dsfm.ratis.core.sim.SimNode.ELECTION_TICKS_MIN;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule.Verdict;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.core.sim.SimNode.Role;

/** A node's part in elections: its election timer, its campaigns with pre-vote, and the votes that it grants. */
final class SimElection {

    private final SimNode node;
    private final Disk disk;

    private long timerResetAt;
    private long timeoutTicks;
    private long leaderHeardAt = -ELECTION_TICKS_MIN;
    /** One bit for each node that has voted for this one. */
    private long votesFor;

    // For the checker: what the node claimed in its last campaign, and what it had really executed and been told.
    long claimedIndex;
    boolean isCaretaker;
    long executedAtCampaign;
    Watermark knownAtCampaign = Watermark.NONE;

    SimElection(SimNode node) {
        this.node = node;
        this.disk = node.disk;
    }

    void resetTimer() {
        timerResetAt = node.clock;
        timeoutTicks = ELECTION_TICKS_MIN + (long) node.simulation.random.nextInt(ELECTION_TICKS_MIN);
    }

    void onLeaderHeard() {
        timerResetAt = node.clock;
        leaderHeardAt = node.clock;
    }

    long ticksWithoutLeader() {
        return node.clock - leaderHeardAt;
    }

    /** Campaigns if the election timer has expired. */
    void tick() {
        if (node.clock - timerResetAt > timeoutTicks) {
            campaign(true);
        }
    }

    void campaign(boolean preVoteFirst) {
        if (!node.enrolment.isTakingPart()
                || !node.voters.votes()
                || (node.voters.members().voters() >> node.id & 1) == 0) {
            return;
        }
        EntryId last = disk.log.last();
        isCaretaker = node.host.checkpoints.isContradicting() && ticksWithoutLeader() > 3 * ELECTION_TICKS_MIN
                || node.host.calls.mayCampaignStuck();
        claimedIndex =
                node.votes.candidacyIndex(isCaretaker ? last.index() : node.host.candidacyIndex(), node.lastLog());
        executedAtCampaign = node.host.trulyExecutedIndex();
        resetTimer();
        if (preVoteFirst) {
            node.role = Role.PRE_CANDIDATE;
        } else {
            node.becomeFollower(disk.term + 1, Disk.NO_NODE);
            node.role = Role.CANDIDATE;
            disk.votedFor = node.id;
            knownAtCampaign = disk.trulyKnown;
        }
        votesFor = 1L << node.id;
        node.broadcast(new Wire.VoteRequest(disk.term + (preVoteFirst ? 1 : 0), preVoteFirst, last, claimedIndex));
    }

    /** As the leader, lets a successor campaign immediately if it has the whole log. */
    void transferTo(SimNode successor) {
        if (successor.disk.term == disk.term && successor.disk.log.last().equals(disk.log.last())) {
            successor.election.campaign(false);
            node.becomeFollower(disk.term, Disk.NO_NODE);
            resetTimer();
        }
    }

    void onVoteRequest(int from, Wire.VoteRequest request) {
        if (!request.isPreVote() && request.term() > disk.term) {
            node.becomeFollower(request.term(), Disk.NO_NODE);
        }
        boolean isCurrent = request.isPreVote()
                ? request.term() > disk.term && node.role != Role.LEADER && ticksWithoutLeader() >= ELECTION_TICKS_MIN
                : request.term() == disk.term
                        && (disk.votedFor == Disk.NO_NODE || disk.votedFor == from)
                        && node.role == Role.FOLLOWER;
        boolean isGranted = isCurrent
                && node.voters.votes()
                && (node.voters.members().voters() >> from & 1) != 0
                && request.last().compareTo(disk.log.last()) >= 0
                && decide(request) == Verdict.GRANTED;
        if (isGranted && !request.isPreVote()) {
            disk.votedFor = from;
            resetTimer();
            node.checker.onVote(node, request);
        }
        node.simulation.send(
                node.id,
                from,
                new Wire.Vote(disk.term, request.isPreVote(), request.term(), isGranted, node.votes.watermark()));
    }

    private Verdict decide(Wire.VoteRequest request) {
        return node.host.isRestoring()
                ? node.scenario.rules.voteWhileRestoring(node.votes, request.appliedIndex(), request.last())
                : node.votes.decide(request.appliedIndex(), request.last());
    }

    void onVote(int from, Wire.Vote vote) {
        node.learn(vote.watermark());
        if (!vote.isGranted()) {
            return;
        }
        boolean isPre = node.role == Role.PRE_CANDIDATE && vote.isPreVote() && vote.electionTerm() == disk.term + 1;
        boolean isReal = node.role == Role.CANDIDATE && !vote.isPreVote() && vote.electionTerm() == disk.term;
        if (isPre || isReal) {
            votesFor |= 1L << from;
            if (node.voters.members().isMajority(votesFor)) {
                if (isPre) {
                    campaign(false);
                } else {
                    node.becomeLeader();
                }
            }
        }
    }

    /** Whether the node is still a candidate, and has the vote of {@code other}. */
    boolean isCountingVoteOf(int other) {
        return node.role == Role.CANDIDATE && (votesFor >> other & 1) != 0;
    }
}
