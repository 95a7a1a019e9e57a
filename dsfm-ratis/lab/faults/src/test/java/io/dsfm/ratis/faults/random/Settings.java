package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.faults.Nodes;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Step.Action;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Configures a plan's nodes. Unless it has the defaults, limits are so low that a run of seconds reaches them. */
record Settings(Plan plan) {

    static final Duration STALL = Duration.ofSeconds(1);

    /** The session timeout and the retention of keys, where they expire. */
    static final Duration EXPIRY = Duration.ofSeconds(2);

    private static final int DIGEST_INTERVAL = 100;

    NodeConfig of(String node, Path directory, List<String> members) {
        List<String> variants = plan.layout().variantsOn(node);
        boolean hasDefaults = plan.has(Trait.DEFAULTS);
        return new NodeConfig(
                        "seed-" + plan.seed(),
                        node,
                        directory,
                        members.stream().map(Nodes::member).toList(),
                        "journal",
                        variants,
                        plan.release(),
                        hasDefaults ? Arbitration.DEFAULT : arbitration(),
                        hasDefaults ? Timeouts.DEFAULT : timeouts(),
                        hasDefaults ? Limits.DEFAULT : limits(),
                        hasDefaults ? Snapshots.DEFAULT : snapshots(),
                        plan.has(Trait.EXPIRY) ? expiringSessions() : SessionLimits.DEFAULT)
                .with(hasDefaults ? NodeConfig.Stream.DEFAULT : stream())
                .with(Network.DEFAULT.withDeploy(plan.has(Action.DEPLOY)))
                .withInstances(variants.stream()
                        .map(variant -> instance(node, variant))
                        .toList());
    }

    private Arbitration arbitration() {
        Dispute dispute = plan.has(Trait.TRUST_EARLIEST) ? Dispute.TRUST_EARLIEST : Dispute.HALT;
        return new Arbitration(plan.policy(), dispute, STALL, DIGEST_INTERVAL);
    }

    private static Timeouts timeouts() {
        Timeouts usual = Timeouts.DEFAULT;
        return new Timeouts(
                usual.electionMin(),
                usual.electionMax(),
                usual.handshake(),
                usual.idle(),
                Duration.ofSeconds(1),
                usual.replicationPause(),
                usual.flushPause());
    }

    private int entryBytes() {
        return plan.has(Trait.LARGE_INPUTS) ? 512 << 10 : 16 << 10;
    }

    private Limits limits() {
        int inputBytes = plan.has(Trait.LARGE_INPUTS) ? 64 << 10 : 1 << 10;
        return new Limits(inputBytes, 256 << 10, entryBytes(), 64, 4, 1_024, 1_024, 100, 4 << 20);
    }

    private Snapshots snapshots() {
        int segmentBytes = plan.has(Trait.SMALL_SEGMENTS) ? 4 * entryBytes() : 2 << 20;
        return new Snapshots(plan.has(Trait.FREQUENT_SNAPSHOTS) ? 60 : 200_000, 256L << 20, 2, segmentBytes);
    }

    private static SessionLimits expiringSessions() {
        SessionLimits usual = SessionLimits.DEFAULT;
        Idempotency keys = new Idempotency(EXPIRY, EXPIRY, usual.idempotency().maxBytes());
        return new SessionLimits(EXPIRY, usual.sessions(), usual.answersKept(), usual.answerBytesKept(), keys);
    }

    private NodeConfig.Stream stream() {
        long results = plan.has(Trait.SHORT_RETENTION) ? 300 : 1_000_000;
        return new NodeConfig.Stream(64, 1 << 20, results, 1L << 30, Duration.ofSeconds(10));
    }

    private static InstanceProfile instance(String node, String variant) {
        InstanceProfile plain = InstanceProfile.of(variant);
        return new InstanceProfile(variant, plain.name(), Map.of(Application.NODE, node), null, null, plain.role());
    }
}
