package io.dsfm.ratis.bench;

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
 */
public record BenchOptions(
        Subject subject, Baseline baseline, Schedule schedule, Durability durability, boolean hasTls) {

    /** The maximum heap size of each server. */
    static final int HEAP_MEGABYTES = 512;

    static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** The client limit when plain Ratis is measured, because each Ratis client has its own threads. */
    public static final int PLAIN_CLIENTS_MAX = 64;

    public BenchOptions {
        OptionCheck.require(
                !baseline.isMeasured() || subject.clients() <= PLAIN_CLIENTS_MAX,
                "clients",
                subject.clients(),
                "up to " + PLAIN_CLIENTS_MAX + " with plain Ratis, more with --group-only");
    }

    public BenchOptions(Subject subject, Baseline baseline, Schedule schedule, Durability durability) {
        this(subject, baseline, schedule, durability, false);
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
        return new BenchOptions(subject, baseline, schedule, durability, true);
    }
}
