package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.sim.InjectedBugs;
import io.dsfm.ratis.core.sim.Rules;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** Broken rules for arbitration and truncation. See {@link InjectedBugs}. */
public final class RaceBugs {

    private RaceBugs() {}

    public static void addTo(Map<String, Rules> all) {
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
    }
}
