package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.ReplicaBugs;
import io.dsfm.ratis.core.election.ElectionBugs;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.race.RaceBugs;
import io.dsfm.ratis.core.release.CoverTracker;
import io.dsfm.ratis.core.release.ReleaseBugs;
import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rules with one line wrong, by what is wrong: the simulation must find each. Those that override a
 * package-private step are in the package of their rule.
 */
public final class InjectedBugs {

    private InjectedBugs() {}

    /** All of them. */
    public static Map<String, Rules> all() {
        Map<String, Rules> all = new LinkedHashMap<>();

        ElectionBugs.addTo(all);
        addAdmission(all);
        addMembers(all);
        ReleaseBugs.addTo(all);
        RaceBugs.addTo(all);
        ReplicaBugs.addTo(all);
        addStates(all);
        addRestore(all);
        addQueries(all);
        addVersions(all);
        // The wait for a checkpoint would hide many of these for much longer.
        all.values().forEach(Rules::withoutCheckpoints);
        ReleaseBugs.addCheckpointBugsTo(all);
        return all;
    }

    private static void addVersions(Map<String, Rules> all) {
        all.put(
                "a new version begins without the state",
                new Rules() {
                    @Override
                    public byte[] takenOver(byte[] state, int node) {
                        return new byte[state.length];
                    }
                }.in(FaultProfile.UPGRADE));
        all.put(
                "one node changes its version an input too late",
                new Rules() {
                    @Override
                    public int inputsByOldRules(int node) {
                        return node == 0 ? 1 : 0;
                    }
                }.in(FaultProfile.UPGRADE));
        all.put(
                "a new version keeps the state that its candidate had",
                new Rules() {
                    @Override
                    public byte[] takenOver(byte[] state, int node) {
                        byte[] lived = state.clone(); // by other rules, and on each node for another time
                        lived[lived.length - 1] += (byte) (1 + node);
                        return lived;
                    }
                }.in(FaultProfile.UPGRADE));
    }

    private static void addAdmission(Map<String, Rules> all) {
        all.put(
                "a node without data participates immediately",
                new Rules() {
                    @Override
                    public boolean asksBeforeItTakesPart() {
                        return false;
                    }
                }.in(FaultProfile.EMPTIED));
        all.put(
                "a node that has lost its disk votes for logs that lack what it had",
                new Rules() {
                    @Override
                    public VoteRule joiningVotes(EntryId floor) {
                        return VoteRule.uncleanWithRecord(EntryId.NONE);
                    }
                }.in(FaultProfile.EMPTIED));
    }

    private static void addMembers(Map<String, Rules> all) {
        all.put(
                "coverage is counted by the old voters until the new ones are in force",
                new Rules() {
                    @Override
                    public boolean waitsWhileVotersChange() {
                        return false;
                    }
                }.in(FaultProfile.MEMBERS));
        all.put(
                "the nodes that vote change before what has left is committed",
                new Rules() {
                    @Override
                    public boolean commitsBeforeVotersChange() {
                        return false;
                    }
                }.in(FaultProfile.MEMBERS));
        all.put(
                "a node does not answer members of which it has not heard yet",
                new Rules() {
                    @Override
                    public boolean answersStrangers() {
                        return false;
                    }
                }.in(FaultProfile.MEMBERS));
        all.put(
                "what the old voters cover during a change leaves after it",
                new Rules() {
                    @Override
                    public CoverTracker cover(int nodes, int self) {
                        return new CoverTracker(nodes, self) {
                            @Override
                            public void onVotersChange() {}
                        };
                    }
                }.in(FaultProfile.MEMBERS));
    }

    private static void addStates(Map<String, Rules> all) {
        all.put(
                "a new leader does not ask what became of what it has executed",
                new Rules() {
                    @Override
                    public boolean asksLogAsLeader() {
                        return false;
                    }
                }.in(FaultProfile.STORM));
        all.put("what comes in while a snapshot is loaded is forgotten", new Rules() {
            @Override
            public boolean readsLogAfterLoading() {
                return false;
            }
        });
        all.put("what waits leaves as committed while a snapshot is loaded", new Rules() {
            @Override
            public boolean holdsWhileLoading() {
                return false;
            }
        });
        all.put(
                "a log with nothing behind its snapshot ends nowhere",
                new Rules() {
                    @Override
                    public EntryId endOfEmptyLog(EntryId snapshot) {
                        return EntryId.NONE;
                    }
                }.in(FaultProfile.BAD_DISKS));
        all.put(
                "a node that is stopped before it has flushed says that it forgot nothing",
                new Rules() {
                    @Override
                    public boolean leavesNote(boolean isFlushed) {
                        return true;
                    }
                }.in(FaultProfile.AMNESIA));
        all.put("a snapshot keeps what was truncated", new Rules() {
            @Override
            public boolean discardsTruncatedSnapshots() {
                return false;
            }
        });
    }

    private static void addRestore(Map<String, Rules> all) {
        all.put(
                "a restoring node campaigns as if it had executed its log",
                new Rules() {
                    @Override
                    public long appliedIndexWhileRestoring(EntryId snapshot, EntryId lastLog) {
                        return lastLog.index();
                    }
                }.in(FaultProfile.RESTORE));
        all.put(
                "a restoring node campaigns as if it had restored its snapshot",
                new Rules() {
                    @Override
                    public long appliedIndexWhileRestoring(EntryId snapshot, EntryId lastLog) {
                        return snapshot.index();
                    }
                }.in(FaultProfile.RESTORE));
        all.put(
                "a restoring node counts for covered",
                new Rules() {
                    @Override
                    public EntryId executedWhileRestoring(EntryId lastLog) {
                        return lastLog;
                    }
                }.in(FaultProfile.RESTORE));
        all.put(
                "a restoring node votes by Raft's rule alone",
                new Rules() {
                    @Override
                    public VoteRule.Verdict voteWhileRestoring(VoteRule rule, long appliedIndex, EntryId lastLog) {
                        return VoteRule.Verdict.GRANTED;
                    }
                }.in(FaultProfile.RESTORE));
        all.put(
                "a restoring node does not ask what a candidate has executed",
                new Rules() {
                    @Override
                    public VoteRule.Verdict voteWhileRestoring(VoteRule rule, long appliedIndex, EntryId lastLog) {
                        return rule.decide(appliedIndex == VoteRule.UNFIT ? appliedIndex : lastLog.index(), lastLog);
                    }
                }.in(FaultProfile.RESTORE));
        all.put(
                "entries that arrive during the restore are not executed",
                new Rules() {
                    @Override
                    public long replaysThrough(long lastIndexAtStart, long lastIndex) {
                        return Math.min(lastIndexAtStart, lastIndex);
                    }
                }.in(FaultProfile.RESTORE));
    }

    private static void addQueries(Map<String, Rules> all) {
        all.put("a node that does not lead answers queries", new Rules() {
            @Override
            public boolean asksLeaderAlone() {
                return false;
            }
        });
        all.put("a query sees what is committed, and not what is covered", new Rules() {
            @Override
            public long indexToAskAt(long committedIndex, long releasedIndex) {
                return committedIndex;
            }
        });
        all.put("an answer is shown that was given from what was truncated", new Rules() {
            @Override
            public boolean failsTruncatedAnswers() {
                return false;
            }
        });
    }
}
