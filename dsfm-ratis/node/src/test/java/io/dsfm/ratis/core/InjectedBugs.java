package io.dsfm.ratis.core;

import io.dsfm.ratis.core.sim.Rules;
import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import io.dsfm.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Rules with one line wrong, by what is wrong: the simulation must find each. */
public final class InjectedBugs {

    private InjectedBugs() {}

    /** All of them. */
    public static Map<String, Rules> all() {
        Map<String, Rules> all = new LinkedHashMap<>();
        all.put("a vote asks for nothing but Raft's own rule", votes(rule -> new VoteRule(rule) {
            @Override
            public Verdict decide(long appliedIndex, EntryId lastLog) {
                return Verdict.GRANTED;
            }
        }));
        all.put(
                "a candidate need not have executed its own log",
                votes(rule -> new VoteRule(rule) {
                            @Override
                            boolean hasExecuted(long executed, EntryId lastLog) {
                                return true;
                            }
                        })
                        .in(FaultProfile.STORM));
        all.put(
                "the watermark goes down",
                votes(rule -> new VoteRule(rule) {
                            @Override
                            boolean isHigher(Watermark known, Watermark present) {
                                return true;
                            }
                        })
                        .in(FaultProfile.BAD_DISKS));
        all.put(
                "the watermark is forgotten where a node is stopped",
                new Rules() {
                    @Override
                    public VoteRule cleanVotes(Watermark known) {
                        return VoteRule.clean(Watermark.NONE);
                    }
                }.in(FaultProfile.BAD_DISKS));
        all.put(
                "a demand that is void is learnt again",
                votes(rule -> new VoteRule(rule) {
                            @Override
                            boolean isVoid(Watermark known) {
                                return false;
                            }
                        })
                        .in(FaultProfile.AMNESIA));
        all.put(
                "a recovering node votes as if it had forgotten nothing",
                new Rules() {
                    @Override
                    public VoteRule uncleanVotes() {
                        return VoteRule.clean(Watermark.NONE);
                    }
                }.in(FaultProfile.AMNESIA));
        all.put(
                "a node forgets the acknowledgement that it wrote down",
                new Rules() {
                    @Override
                    public VoteRule uncleanVotes(EntryId lastReported) {
                        return VoteRule.uncleanWithRecord(EntryId.NONE);
                    }
                }.in(FaultProfile.AMNESIA));
        all.put(
                "a recovering node writes down only what it has now",
                votes(rule -> new VoteRule(rule) {
                            @Override
                            public EntryId toRecord(EntryId acknowledged) {
                                return acknowledged;
                            }
                        })
                        .in(FaultProfile.AMNESIA));
        all.put(
                "a recovering node stands",
                votes(rule -> new VoteRule(rule) {
                            @Override
                            public long candidacyIndex(long appliedIndex, EntryId ownLast) {
                                return appliedIndex;
                            }
                        })
                        .in(FaultProfile.AMNESIA));
        addAdmission(all);
        addMembers(all);
        addRelease(all);
        addExecution(all);
        addStates(all);
        addRestore(all);
        addQueries(all);
        addVersions(all);
        // The wait for a checkpoint would hide many of these for much longer.
        all.values().forEach(Rules::withoutCheckpoints);
        addCheckpoints(all);
        return all;
    }

    private static void addCheckpoints(Map<String, Rules> all) {
        all.put(
                "a leader releases before its checkpoint is safe",
                gates(effects -> new ReleaseGate(effects) {
                            @Override
                            public long finalSequence(ReleaseLevel level) {
                                return isLeader() ? check().decided().sequence() : super.finalSequence(level);
                            }
                        })
                        .in(FaultProfile.VARIANTS));
        all.put(
                "a checkpoint counts whatever its digest",
                gates(effects -> new ReleaseGate(effects) {
                            @Override
                            public long finalSequence(ReleaseLevel level) {
                                return Math.max(check().lastCommitted().sequence(), super.finalSequence(level));
                            }
                        })
                        .in(FaultProfile.VARIANTS));
        all.put(
                "a choice revokes no checkpoint",
                gates(effects -> new ReleaseGate(effects) {
                            @Override
                            public void onChosen(CheckpointAt chosen) {}
                        })
                        .in(FaultProfile.VARIANTS));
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

    private static void addRelease(Map<String, Rules> all) {
        all.put("a minority covers", new Rules() {
            @Override
            public CoverTracker cover(int nodes, int self) {
                return new CoverTracker(nodes, self) {
                    @Override
                    int majority() {
                        return super.majority() - 1;
                    }
                };
            }
        });
        all.put(
                "an entry of an older term is covered on its own",
                new Rules() {
                    @Override
                    public CoverTracker cover(int nodes, int self) {
                        return new CoverTracker(nodes, self) {
                            @Override
                            boolean counts(EntryId lastExecuted) {
                                return true;
                            }
                        };
                    }
                }.in(FaultProfile.STORM));
        all.put("results are released out of order", gates(effects -> new ReleaseGate(effects) {
            @Override
            @Nullable
            Held next(ArrayDeque<Held> inOrder) {
                return inOrder.peekLast();
            }
        }));
        all.put("provisional results are never confirmed", gates(effects -> new ReleaseGate(effects) {
            @Override
            void settle(Held held) {}
        }));
        all.put("the stream shows what may be taken back", gates(effects -> new ReleaseGate(effects) {
            @Override
            boolean isCommitted(OutcomeRun run) {
                return true;
            }
        }));
        all.put("the gate forgets a truncation", gates(effects -> new ReleaseGate(effects) {
            @Override
            public long onTruncated(long toIndex) {
                return super.onTruncated(Long.MAX_VALUE);
            }
        }));
        all.put("a leader shows provisional results without a lease", gates(effects -> new ReleaseGate(effects) {
            @Override
            boolean mayReleaseSpeculatively() {
                return isLeader();
            }
        }));
    }

    private static void addExecution(Map<String, Rules> all) {
        all.put("what was executed before a truncation leaves again after it", new Rules() {
            @Override
            public Arbiter arbiter(int instances, ReleasePolicy policy, ArbiterEffects effects) {
                return new Arbiter(instances, 512, policy, DisputePolicy.HALT, effects) {
                    @Override
                    boolean isTruncated(int instance, OutcomeRun run) {
                        return false;
                    }
                };
            }
        });
        all.put("an instance alone is believed where agreement is asked for", new Rules() {
            @Override
            public Arbiter arbiter(int instances, ReleasePolicy policy, ArbiterEffects effects) {
                return super.arbiter(instances, ReleasePolicy.EARLIEST, effects);
            }
        });
        all.put("a truncation that brings no entry is not seen", new Rules() {
            @Override
            public UncommittedTail tail() {
                return new UncommittedTail() {
                    @Override
                    long held(long limit, LongUnaryOperator termAt) {
                        return limit;
                    }
                };
            }
        });
        all.put("the way back forgets a session", new Rules() {
            @Override
            public Replica replica(StateMachine machine) {
                UndoLog undo = new UndoLog();
                return new Replica(machine, 1 << 10, undo, new SessionTable(undo) {
                    @Override
                    void recordTouched(Session session) {}
                });
            }
        });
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

    private static Rules votes(UnaryOperator<VoteRule> wrong) {
        return new Rules() {
            @Override
            public VoteRule cleanVotes(Watermark known) {
                return wrong.apply(super.cleanVotes(known));
            }

            @Override
            public VoteRule uncleanVotes() {
                return wrong.apply(super.uncleanVotes());
            }

            @Override
            public VoteRule uncleanVotes(EntryId lastReported) {
                return wrong.apply(super.uncleanVotes(lastReported));
            }
        };
    }

    private interface WrongGate {
        ReleaseGate make(ReleaseEffects effects);
    }

    private static Rules gates(WrongGate wrong) {
        return new Rules() {
            @Override
            public ReleaseGate gate(ReleaseEffects effects) {
                return wrong.make(effects);
            }
        };
    }
}
