package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Int64Value;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.service.wire.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three node processes on the disk engine. Under load, n1 is killed and loses power while it takes local snapshots. */
@Timeout(600)
final class LocalSnapshotIT {

    private static final int POWER_CUTS = Integer.getInteger("dsfm.power-cuts", 3);
    private static final int WINDOW = 32;
    /** Paces the load, which also runs while nodes start. */
    private static final long PAUSE_NANOS = 10_000_000;

    private final Random random = new Random(1);
    private LedgerProject project;
    private Path disk;
    private volatile boolean isLoading = true;

    @Test
    void aNodeRestartsFromItsFilesOrSaysWhyNot(@TempDir Path directory) throws Exception {
        disk = directory.resolve("disk");
        try (PowerCutDisk power = new PowerCutDisk(directory.resolve("disk.img"), disk);
                LedgerProject opened = new LedgerProject(directory, Installation.home(), "ledger", jar(directory))) {
            project = opened;
            start(directory);
            try (GroupClient client = connect()) {
                client.submit(input("Fill", 0)).join();
                project.snapshot(1);
                CompletableFuture<Long> load =
                        CompletableFuture.supplyAsync(() -> load(client), task -> Daemons.start("load", task));
                assertThat(project.shell("./dsfm snapshot n1 --config n1.yaml --deadline 1m")
                                .finish())
                        .contains("n1 took a snapshot: index=", "local=true");

                project.transferLeadership(1);
                assertThat(crashDuringASnapshot(() -> {}, () -> {})).contains("source=local snapshot");
                for (int cut = 0; cut < POWER_CUTS && power.isMounted(); cut++) {
                    // A follower may have executed committed entries that its own disk did not have yet.
                    assertThat(crashDuringASnapshot(power::cutPower, power::restorePower))
                            .containsAnyOf("source=local snapshot", "its last entry is not in the log")
                            .doesNotContain("newer than the retained results");
                }
                assertThat(crashDuringASnapshot(() -> {}, () -> FileTree.delete(disk.resolve("tables"))))
                        .contains("falling back to a full restore", "files are gone", "source=portable snapshot");

                isLoading = false;
                assertSameState(load.join());
            }
            assumeTrue(power.isMounted(), "no file system can be mounted here, so the power was never cut");
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Returns the log of the restarted node. */
    private String crashDuringASnapshot(Step beforeKill, Step afterKill) throws Exception {
        try (NodeClient admin = admin(1)) {
            long startNanos = System.nanoTime();
            assertThat(admin.snapshot(true).join().getLocal()).isTrue();
            long tookNanos = System.nanoTime() - startNanos;
            snapshotForEver(admin);
            LockSupport.parkNanos(random.nextLong(tookNanos)); // varies the step that the crash interrupts
            beforeKill.run();
            project.kill(1);
        }
        afterKill.run();
        project.start(1);
        project.await("n1 has restored its state", () -> project.output(1).contains("restored the state"));
        project.awaitServing();
        return project.output(1);
    }

    private static void snapshotForEver(NodeClient admin) {
        var unused = admin.snapshot(true).thenRun(() -> snapshotForEver(admin));
    }

    /** Overwrites random rows until told to stop, and returns the last sequence. */
    private long load(GroupClient client) {
        Random rows = new Random(2);
        Deque<CompletableFuture<Result>> inFlight = new ArrayDeque<>();
        for (long number = 0; isLoading; number++) {
            var options = SubmitOptions.DEFAULT.withIdempotencyKey("key " + number);
            inFlight.add(client.submit(input("Touch", rows.nextInt(5_000)), options));
            if (inFlight.size() == WINDOW) {
                inFlight.removeFirst().join();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        return inFlight.getLast().join().sequence();
    }

    /** A portable snapshot reads every row and key, and fails unless the rows add up to the digest. */
    private void assertSameState(long sequence) throws Exception {
        Set<Long> digests = new HashSet<>();
        for (int node : LedgerProject.NODES) {
            try (NodeClient admin = admin(node)) {
                project.await("n" + node + " has caught up", () -> {
                    InstanceStatus instance = admin.status().join().getInstances(0);
                    boolean isDone = instance.getSequence() == sequence && instance.getDigest() != 0;
                    if (isDone) {
                        digests.add(instance.getDigest());
                    }
                    return isDone;
                });
                assertThat(admin.snapshot().join().getSequence()).isEqualTo(sequence);
            }
        }
        assertThat(digests).hasSize(1);
        Path own = FileTree.list(disk.resolve("tables"), "dsfm-node-*").get(0);
        project.await(
                "only one checkpoint is left",
                () -> FileTree.list(own, "dsfm-kept-*").size() == 1);
    }

    private void start(Path directory) throws Exception {
        for (int node : LedgerProject.NODES) {
            Path home = node == 1 ? disk : directory.resolve("n" + node);
            Path config = project.workspace().directory().resolve("n" + node + ".yaml");
            String variants = "variants: [{variant: disk, settings: {directory: '" + home.resolve("tables") + "'}}]";
            Files.writeString(
                    config,
                    Files.readString(config)
                            .replaceFirst("(?m)^data-directory:.*", "data-directory: '" + home.resolve("data") + "'")
                            .replaceFirst("(?m)^variants:.*", variants));
            project.start(node);
        }
        project.awaitServing();
    }

    private NodeClient admin(int node) {
        return NodeClient.connect(HostPort.parse(project.clientAddress(node)), "ledger", LedgerProject.TIMEOUT);
    }

    private GroupClient connect() {
        var nodes = LedgerProject.NODES.stream()
                .map(project::clientAddress)
                .map(HostPort::parse)
                .toList();
        return GroupClient.connect(new ClientOptions(nodes, "ledger", 1, WINDOW, LedgerProject.TIMEOUT));
    }

    private static byte[] input(String method, long id) {
        return new Envelope(method, Int64Value.of(id).toByteArray()).encode();
    }

    private static Path jar(Path directory) throws Exception {
        String methods = """
                message Blob { int64 id = 1; string text = 2; }
                service Ledger {
                  rpc Fill(Blob) returns (Blob);
                  rpc Touch(Blob) returns (Blob);
                """;
        String handlers = """
                private final Table<Long, Blob> blobs;
                public Blob fill(Blob request) {
                    for (long id = -100; id < 0; id++) {
                        blobs.put(id, Blob.newBuilder().setText("x".repeat(12_000)).build());
                    }
                    return request;
                }
                public Blob touch(Blob request) {
                    Blob before = blobs.get(request.getId());
                    Blob after = Blob.newBuilder().setId(before == null ? 1 : before.getId() + 1).setText("y".repeat(200)).build();
                    blobs.put(request.getId(), after);
                    return after;
                }
                public Ledger(State state) {
                    blobs = state.table("blobs", Keys.LONG, Blob.getDefaultInstance());
                """;
        return new LedgerJars(directory.resolve("build"))
                .withDiskEngine()
                .edited(
                        1,
                        proto -> proto.replace("service Ledger {", methods),
                        code -> code.replace("public Ledger(State state) {", handlers));
    }
}
