package io.dsfm.ratis.core.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.core.sim.InjectedBugs;
import io.dsfm.ratis.core.sim.Rules;
import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Broken vote rules. See {@link InjectedBugs}. */
public final class ElectionBugs {

    private ElectionBugs() {}

    public static void addTo(Map<String, Rules> all) {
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
}
