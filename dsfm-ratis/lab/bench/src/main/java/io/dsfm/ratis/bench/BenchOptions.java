package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.raft.Durability;
import java.time.Duration;

/**
 * The options of one benchmark run.
 *
 * @param subject the DSFM group
 * @param baseline plain Ratis
 * @param schedule the loads
 * @param durability whether both sides fsync log entries before acknowledging them
 * @param hasTls whether both sides use TLS on all connections
 * @param policy the nodes' {@code arbiter.policy}
 */
public record BenchOptions(
        Subject subject, Baseline baseline, Schedule schedule, Durability durability, boolean hasTls, String policy) {

    /** The maximum heap size of each server. */
    static final int HEAP_MEGABYTES = 512;

    static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** The client limit when plain Ratis is measured, because each Ratis client has its own threads. */
    public static final int PLAIN_CLIENTS_MAX = 64;

    public BenchOptions {
        ReleasePolicy parsed = ReleasePolicy.parse(policy);
        OptionCheck.require(
                parsed instanceof ReleasePolicy.Majority
                        ? subject.instances() == 1
                        : subject.instances() >= ReleasePolicy.instancesNeeded(parsed),
                "policy",
                policy,
                "majority with one instance in --variants, agree:N with at least N");
        OptionCheck.require(
                !baseline.isMeasured() || subject.clients() <= PLAIN_CLIENTS_MAX,
                "clients",
                subject.clients(),
                "up to " + PLAIN_CLIENTS_MAX + " with plain Ratis, more with --group-only");
    }

    public BenchOptions(Subject subject, Baseline baseline, Schedule schedule, Durability durability) {
        this(subject, baseline, schedule, durability, false, NodeConfig.Arbitration.DEFAULT.policy());
    }

    public BenchOptions withPolicy(String other) {
        return new BenchOptions(subject, baseline, schedule, durability, hasTls, other);
    }

    /**
     * Returns a copy with TLS enabled.
     *
     * @throws IllegalArgumentException if the baseline's transport does not support TLS
     */
    public BenchOptions withTls() {
        OptionCheck.require(
                !baseline.isMeasured() || baseline.transport() == PlainTransport.GRPC,
                "transport",
                baseline.transport(),
                "GRPC, because plain Ratis needs it for TLS");
        return new BenchOptions(subject, baseline, schedule, durability, true, policy);
    }
}
