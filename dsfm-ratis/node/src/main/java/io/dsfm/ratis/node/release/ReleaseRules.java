package io.dsfm.ratis.node.release;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The rules for releasing results.
 *
 * @param level the group's release level
 * @param voters the voters at startup
 * @param self this node's position in {@code voters}
 * @param leadMax how many outcomes one instance may be ahead of another
 * @param arbiter the arbitration and quarantine policy
 * @param lease whether this node holds the leader lease
 */
public record ReleaseRules(
        ReleaseLevel level,
        List<String> voters,
        int self,
        int leadMax,
        NodeConfig.Arbitration arbiter,
        BooleanSupplier lease) {

    public ReleasePolicy policy() {
        return ReleasePolicy.parse(arbiter.policy());
    }

    public DisputePolicy dispute() {
        return DisputePolicy.valueOf(arbiter.dispute().name());
    }

    /** Whether a released output stands without a count. Under the majority policy, it was counted before its release. */
    public boolean trustsReleased() {
        return dispute() == DisputePolicy.TRUST_EARLIEST || policy() instanceof ReleasePolicy.Majority;
    }

    public static ReleaseLevel level(NodeConfig config) {
        return ReleaseLevel.valueOf(config.release().name());
    }
}
