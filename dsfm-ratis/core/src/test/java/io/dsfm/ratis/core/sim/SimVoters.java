package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.RecoveryPoll;
import io.dsfm.ratis.core.release.CoverTracker;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Which nodes one node counts, as {@code MemberWatch} sees to it: by what the log names, once that is in force. */
final class SimVoters {

    /** One alone has nobody to ask, and needs none of these rules. */
    private static final int VOTERS_MIN = 2;

    private final SimNode node;
    private final Rules rules;
    private final CoverTracker cover;
    /** By whom coverage is counted. */
    private int counted;

    private boolean isCounting = true;
    /** Whether this node, as leader, is at changing who votes. */
    private boolean isChanging;
    /** What begins that change, when everything up to an index is committed. */
    private @Nullable SimMembers planned;

    private long plannedAfter;
    /** Whom the census asks, this node among them. */
    private int asked;

    private RecoveryPoll census;
    private boolean isCensusUnderWay;
    /** Ratis takes a node for one that votes when a leader speaks to it after a change that gives it its vote. */
    private boolean votes;

    SimVoters(SimNode node) {
        this.node = node;
        this.rules = node.scenario.rules;
        int all = node.scenario.voters();
        cover = rules.cover(Integer.bitCount(all), Math.max(0, SimMembers.place(all, node.id)));
        counted = all;
        asked = members().all() | 1 << node.id;
        census = new RecoveryPoll(Integer.bitCount(asked), SimMembers.place(asked, node.id), node.disk.starts << 20);
        votes = (members().all() >> node.id & 1) != 0;
    }

    /** What the log names, committed or not. */
    SimMembers members() {
        return node.disk.log.members();
    }

    List<String> names() {
        int voters = members().voters();
        return IntStream.range(0, node.scenario.nodes)
                .filter(id -> (voters >> id & 1) != 0)
                .mapToObj(String::valueOf)
                .toList();
    }

    private boolean isInForce() {
        return !members().isJoint() && node.commitIndex >= node.disk.log.membersIndex();
    }

    boolean votes() {
        return votes;
    }

    /** Whether this node has a vote by its log. */
    boolean isToVote() {
        return (members().voters() >> node.id & 1) != 0;
    }

    /** A leader has spoken. */
    void onLeader() {
        votes |= !members().isJoint() && isToVote();
    }

    /** Takes over what the log says by now. */
    void follow() {
        SimMembers now = members();
        int asks = now.all() | 1 << node.id;
        if (asks != asked) {
            asked = asks;
            census = new RecoveryPoll(Integer.bitCount(asked), SimMembers.place(asked, node.id), census.pollId() + 1);
            isCensusUnderWay = false;
        }
        if (isChanging || now.isJoint() || !isInForce() && now.voters() != counted) {
            stopCounting();
        } else if (!isCounting || now.voters() != counted) {
            isCounting = true;
            counted = now.voters();
            cover.onMembers(Integer.bitCount(counted), SimMembers.place(counted, node.id));
            node.host.gate.onVotersChange(false);
        }
    }

    private void stopCounting() {
        if (isCounting && rules.waitsWhileVotersChange()) {
            isCounting = false;
            cover.onVotersChange();
            node.host.gate.onVotersChange(true);
        }
    }

    /**
     * As leader, begins to give a node its vote, or to take it away, if nothing is under way.
     *
     * @param level those that have everything that is committed: a majority has to be there, and who gets a vote
     */
    void change(int other, int level) {
        SimMembers now = members();
        int next = now.voters() ^ 1 << other;
        boolean isPossible = Integer.bitCount(next) >= VOTERS_MIN
                && SimMembers.isMajority(level, next)
                && (next & 1 << other & ~level) == 0;
        if (!isChanging && isInForce() && other != node.id && isPossible) {
            isChanging = true;
            stopCounting();
            planned = new SimMembers(next, now.voters());
            plannedAfter = node.disk.log.last().index();
        }
    }

    /** As leader, goes on with a change, whoever began it, when what is before it is committed; gives the next entry, or null. */
    @Nullable
    SimMembers proceed() {
        SimMembers begins = planned;
        if (begins != null && (node.commitIndex >= plannedAfter || !rules.commitsBeforeVotersChange())) {
            planned = null;
            return begins;
        }
        if (members().isJoint() && node.commitIndex >= node.disk.log.membersIndex()) {
            return SimMembers.of(members().voters());
        }
        if (isChanging && planned == null && isInForce()) {
            isChanging = false;
            follow();
        }
        return null;
    }

    // Coverage

    void onTerm(long term, boolean leads) {
        isChanging = false;
        planned = null;
        cover.onTerm(term, leads);
        if (leads) {
            follow();
        }
    }

    void onExecuted(int from, long term, EntryId last) {
        int place = SimMembers.place(counted, from);
        if (place >= 0) {
            cover.onExecuted(place, term, last);
        }
    }

    long coveredIndex() {
        return cover.coveredIndex();
    }

    // What was forgotten

    /** The question to ask all others now. */
    long question(EntryId last) {
        if (!isCensusUnderWay) {
            census.begin(last, node.votes.watermark());
            isCensusUnderWay = true;
        }
        return census.pollId();
    }

    void endCensus() {
        isCensusUnderWay = false;
    }

    void onAnswer(int from, Wire.Answer answer) {
        int place = SimMembers.place(asked, from);
        boolean isOutdated = answer.membersIndex() > node.disk.log.membersIndex()
                && !members().hasAsked(answer.members().lastInForce());
        if (!isCensusUnderWay || place < 0 || isOutdated) {
            return;
        }
        // Of what is covered and not committed, such a node has nothing; and it may not be able to stand with what it
        // has.
        boolean counts = answer.isLeader()
                || !answer.members().isJoint() && (answer.members().voters() >> from & 1) != 0;
        EntryId newest = census.onReply(place, answer.number(), counts ? answer.last() : EntryId.NONE);
        if (newest != null) {
            node.votes.onRecoveryPoll(newest, census.knownAtStart());
            isCensusUnderWay = false;
        }
    }
}
