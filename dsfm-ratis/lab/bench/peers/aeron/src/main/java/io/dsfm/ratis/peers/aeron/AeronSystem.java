package io.dsfm.ratis.peers.aeron;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterTool;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.Cluster.Role;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.MinMulticastFlowControlSupplier;
import io.aeron.driver.ThreadingMode;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Server;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Aeron Cluster: media driver, archive, consensus module and service in one process per node, each with one thread.
 *
 * <p>Options: {@code fileSyncLevel}; {@code idle}, the idle strategy of all threads: {@code backoff:MAX_PARK_MICROS},
 * {@code sleep:MICROS} or {@code yield}; {@code termLength} of the log; {@code heartbeatTimeoutMillis},
 * {@code heartbeatIntervalMillis}, {@code electionTimeoutMillis}, {@code electionStatusMillis},
 * {@code startupCanvassMillis}.
 */
public final class AeronSystem implements SystemUnderTest {

    private static final int PORT_INGRESS = 0;
    private static final int PORT_CONSENSUS = 1;
    private static final int PORT_LOG = 2;
    private static final int PORT_CATCH_UP = 3;
    private static final int PORT_ARCHIVE = 4;

    private static final Map<String, String> YIELD = Map.of("idle", "yield");
    private static final Map<String, String> FDATASYNC = Map.of("fileSyncLevel", "1");
    private static final Map<String, String> FSYNC = Map.of("fileSyncLevel", "2");
    private static final Map<String, String> TUNED_ELECTION = Map.of(
            "heartbeatTimeoutMillis",
            "200",
            "heartbeatIntervalMillis",
            "50",
            "electionTimeoutMillis",
            "200",
            "electionStatusMillis",
            "20",
            "startupCanvassMillis",
            "2000");

    @Override
    public String name() {
        return "aeron";
    }

    @Override
    public List<Setup> setups() {
        return List.of(
                Setup.load("sync level 0, yield", "page cache (default)", YIELD)
                        .in(Extent.QUICK)
                        .comparedAt(Durability.MEMORY),
                Setup.load("sync level 0, backoff (default)", "page cache (default)", Map.of()),
                Setup.load("sync level 1, yield", "fdatasync", Setup.merge(YIELD, FDATASYNC))
                        .comparedAt(Durability.DISK),
                Setup.load("sync level 2, yield", "fsync", Setup.merge(YIELD, FSYNC))
                        .comparedAt(Durability.DISK),
                Setup.load("sync level 0, backoff, term length 1m", "page cache (default)", Map.of("termLength", "1m"))
                        .in(Extent.ON_REQUEST),
                Setup.load("sync level 0, sleep 100 us", "page cache (default)", Map.of("idle", "sleep:100"))
                        .in(Extent.ON_REQUEST),
                Setup.network("sync level 1, yield", Durability.DISK, Setup.merge(YIELD, FDATASYNC)),
                Setup.network("sync level 1, backoff", Durability.DISK, FDATASYNC),
                Setup.network("sync level 2, yield", Durability.DISK, Setup.merge(YIELD, FSYNC))
                        .in(Extent.ON_REQUEST),
                Setup.network("sync level 2, backoff", Durability.DISK, FSYNC).in(Extent.ON_REQUEST),
                Setup.network("sync level 0, yield", Durability.MEMORY, YIELD),
                Setup.network("sync level 0, backoff", Durability.MEMORY, Map.of()),
                Setup.race("sync level 1", FDATASYNC),
                Setup.race("sync level 1, yield", Setup.merge(YIELD, FDATASYNC)).in(Extent.ON_REQUEST),
                Setup.failover("heartbeat timeout 10 s (default)", "page cache (default)", Map.of()),
                Setup.failover("heartbeat timeout 200 ms", "page cache (default)", TUNED_ELECTION)
                        .in(Extent.QUICK),
                Setup.operations("defaults", "page cache (default)", Map.of()),
                Setup.operations("short timeouts", "page cache (default)", TUNED_ELECTION)
                        .in(Extent.ON_REQUEST));
    }

    static Supplier<IdleStrategy> idleStrategy(Cluster cluster) {
        String[] words = cluster.option("idle", "backoff:1000").split(":", -1);
        long parkNanos = words.length > 1 ? TimeUnit.MICROSECONDS.toNanos(Long.parseLong(words[1])) : 0;
        return switch (words[0]) {
            case "backoff" -> () -> new BackoffIdleStrategy(10, 20, TimeUnit.MICROSECONDS.toNanos(1), parkNanos);
            case "sleep" -> () -> new SleepingIdleStrategy(parkNanos);
            case "yield" -> YieldingIdleStrategy::new;
            default -> throw new IllegalArgumentException("unknown idle strategy: " + words[0]);
        };
    }

    static String ingressEndpoints(Cluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.index() + "=" + node.address(PORT_INGRESS))
                .collect(Collectors.joining(","));
    }

    private static String members(Cluster cluster) {
        return cluster.nodes().stream()
                .map(node -> String.join(
                        ",",
                        Integer.toString(node.index()),
                        node.address(PORT_INGRESS),
                        node.address(PORT_CONSENSUS),
                        node.address(PORT_LOG),
                        node.address(PORT_CATCH_UP),
                        node.address(PORT_ARCHIVE)))
                .collect(Collectors.joining("|"));
    }

    @Override
    public AutoCloseable startServer(Node node, CountingStateMachine machine) throws IOException {
        Cluster cluster = node.cluster();
        Supplier<IdleStrategy> idle = idleStrategy(cluster);
        int syncLevel = cluster.option("fileSyncLevel", 0);
        String driverDirectory = node.sharedMemory().resolve("driver").toString();
        Path clusterDirectory = node.directory().resolve("cluster");
        Path archiveDirectory = node.directory().resolve("archive");
        deleteMarkFiles(clusterDirectory, archiveDirectory);

        MediaDriver.Context driver = new MediaDriver.Context()
                .aeronDirectoryName(driverDirectory)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle.get())
                .multicastFlowControlSupplier(new MinMulticastFlowControlSupplier());

        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(driverDirectory)
                .archiveDir(archiveDirectory.toFile())
                .controlChannel("aeron:udp?endpoint=" + node.address(PORT_ARCHIVE))
                .localControlChannel("aeron:ipc?term-length=64k")
                .replicationChannel("aeron:udp?endpoint=" + node.host() + ":0")
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(idle)
                .fileSyncLevel(syncLevel)
                .catalogFileSyncLevel(syncLevel);

        AeronArchive.Context archiveClient = new AeronArchive.Context()
                .aeronDirectoryName(driverDirectory)
                .controlRequestChannel(archive.localControlChannel())
                .controlResponseChannel(archive.localControlChannel());

        ConsensusModule.Context consensus = new ConsensusModule.Context()
                .clusterMemberId(node.index())
                .clusterMembers(members(cluster))
                .clusterDir(clusterDirectory.toFile())
                .ingressChannel("aeron:udp?term-length=64k")
                .logChannel("aeron:udp?term-length=" + cluster.option("termLength", "64m"))
                .replicationChannel("aeron:udp?endpoint=" + node.host() + ":0")
                .archiveContext(archiveClient.clone())
                .idleStrategySupplier(idle)
                .fileSyncLevel(syncLevel);
        consensus
                .leaderHeartbeatTimeoutNs(
                        nanos(cluster, "heartbeatTimeoutMillis", consensus.leaderHeartbeatTimeoutNs()))
                .leaderHeartbeatIntervalNs(
                        nanos(cluster, "heartbeatIntervalMillis", consensus.leaderHeartbeatIntervalNs()))
                .electionTimeoutNs(nanos(cluster, "electionTimeoutMillis", consensus.electionTimeoutNs()))
                .electionStatusIntervalNs(nanos(cluster, "electionStatusMillis", consensus.electionStatusIntervalNs()))
                .startupCanvassTimeoutNs(nanos(cluster, "startupCanvassMillis", consensus.startupCanvassTimeoutNs()));

        ClusteredMediaDriver clusteredDriver = ClusteredMediaDriver.launch(driver, archive, consensus);
        ClusteredServiceContainer container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driverDirectory)
                .clusterDir(clusterDirectory.toFile())
                .archiveContext(archiveClient.clone())
                .clusteredService(new CountingService(machine))
                .idleStrategySupplier(idle));
        return new RunningNode(clusteredDriver, container);
    }

    private record RunningNode(ClusteredMediaDriver driver, ClusteredServiceContainer container) implements Server {

        /** Only the leader accepts the request. It goes into the log, so all nodes take the snapshot together. */
        @Override
        public void snapshot() throws IOException {
            ConsensusModule.Context consensus = driver.consensusModule().context();
            if (consensus.clusterNodeRoleCounter().get() == Role.LEADER.code()
                    && !ClusterTool.snapshot(consensus.clusterDir(), System.err)) {
                throw new IOException("ClusterTool took no snapshot; see the server's log");
            }
        }

        /**
         * Keeps the media driver running until it has sent the end of the log's stream. Followers that see it elect a
         * new leader without waiting for the heartbeat timeout.
         */
        @Override
        public void close() throws InterruptedException {
            driver.consensusModule().close();
            container.close();
            TimeUnit.SECONDS.sleep(1);
            driver.close();
        }
    }

    private static long nanos(Cluster cluster, String millisOption, long otherwise) {
        return TimeUnit.MILLISECONDS.toNanos(
                cluster.option(millisOption, (int) TimeUnit.NANOSECONDS.toMillis(otherwise)));
    }

    /**
     * Lets a killed node restart immediately. Otherwise Aeron waits until the heartbeat in its mark files is ten
     * seconds old. The files hold no other state that matters here.
     */
    private static void deleteMarkFiles(Path... directories) throws IOException {
        for (Path directory : directories) {
            if (Files.exists(directory)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{*mark.dat,cluster-mark*}")) {
                    for (Path file : files) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    @Override
    public ClusterClient connect(Cluster cluster) {
        return new AeronClient(cluster);
    }
}
