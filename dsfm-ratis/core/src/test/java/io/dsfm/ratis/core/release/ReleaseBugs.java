package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.sim.InjectedBugs;
import io.dsfm.ratis.core.sim.Rules;
import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.ArrayDeque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Broken release rules. See {@link InjectedBugs}. */
public final class ReleaseBugs {

    private ReleaseBugs() {}

    public static void addTo(Map<String, Rules> all) {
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

    public static void addCheckpointBugsTo(Map<String, Rules> all) {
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
