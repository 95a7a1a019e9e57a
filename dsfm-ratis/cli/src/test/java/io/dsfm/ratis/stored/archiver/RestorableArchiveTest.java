package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.FaultyStore;
import io.dsfm.ratis.stored.archive.RetryingStore;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.verify.ArchiveCheck;
import io.dsfm.ratis.stored.verify.Findings;
import io.dsfm.ratis.stored.verify.RestorableRange;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Whatever {@code verify} calls restorable restores to the digest that the node had at that moment, under random deploys,
 * rollbacks, outages, crashes, retention and faults of the store. Each version computes other sums.
 */
@Tag("slow")
@Timeout(3000)
final class RestorableArchiveTest extends ArchivedNodeFixture {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int ROUNDS = Integer.getInteger("dsfm.rounds", 6);
    private static final int DAMAGED_COPIES = 8;
    private static final RetryingStore.Timeouts QUICK =
            new RetryingStore.Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ZERO, Duration.ZERO);

    private record State(long sequence, long digest) {}

    private final Random random = new Random(SEED);
    private final List<String> steps = new ArrayList<>();
    /** The node's digest after each input, by log time. */
    private final NavigableMap<Long, State> digests = new TreeMap<>();

    private int newestVersion = 1;
    private int version = 1;
    private int previousVersion = 1;
    private boolean hasLostAJar;
    private int restored;

    @Test
    void whateverVerifyAcceptsRestoresToTheRightDigest() throws Exception {
        settings = "deploy: on\nsnapshots: {kept: 10}";
        start("first");
        call();
        log = new LogArchiver(archive, "");
        try (ArchiveFeed feed = feed()) {
            for (int round = 0; round < ROUNDS; round++) {
                for (int left = random.nextInt(4); left >= 0; left--) {
                    changeTheGroup();
                }
                archiveUnderFaults(feed);
                requireRestorableToTheEnd();
                for (int copy = 0; copy < DAMAGED_COPIES; copy++) {
                    requireTrueClaims(damagedCopy());
                }
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError("repeat with -Ddsfm.seed=" + SEED + " -Ddsfm.rounds=" + ROUNDS + ": " + steps, e);
        }
        assertThat(restored).isGreaterThan(ROUNDS * DAMAGED_COPIES / 2);
    }

    @Test
    void anArchiverThatMissedTwoDeploysNeedsNoGapUnlessTheNodeHasLostAJar() throws Exception {
        settings = "deploy: on\nsnapshots: {kept: 1}";
        start("first");
        call();
        start("first"); // closes a segment, so that the log's start is compacted
        call();
        output(0, run("snapshot"));
        once();
        Path behind = directory.resolve("behind");
        FileTree.copy(folder, behind);
        deploy();
        rollBack();
        deploy();
        call();
        output(0, run("snapshot"));
        deploy(); // the node has looked for unused jars since the snapshot
        call();

        once();
        requireRestorableToTheEnd();
        assertThat(archive.snapshots()).hasSize(1);

        folder = behind;
        archive = Archive.open(behind.toString());
        loseJars();
        once();
        requireRestorableToTheEnd();
        assertThat(output(3, CommandRun.of("verify", folder.toString()))).contains("the jar of version 2 is not in");
    }

    /** No archiver runs meanwhile. */
    private void changeTheGroup() throws Exception {
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> deploy();
            case 3, 4 -> rollBack();
            case 5 -> output(0, run("snapshot"));
            case 6 -> loseJars();
            default -> call();
        }
        call();
    }

    private void call() throws Exception {
        Result result = submit("x".repeat(6 + random.nextInt(50))).get();
        try (NodeClient admin = NodeClient.connect(HostPort.parse(address), "", Duration.ofMinutes(1))) {
            await(() -> tryRecordDigest(admin, result));
        }
    }

    /** Returns false if the status has no digest, because the instance did not answer within a second. */
    private boolean tryRecordDigest(NodeClient admin, Result result) throws Exception {
        InstanceStatus instance = admin.status().get().getInstances(0);
        if (instance.getDigest() == 0) {
            return false;
        }
        assertThat(instance.getSequence()).isEqualTo(result.sequence());
        digests.put(result.timestampNanos(), new State(instance.getSequence(), instance.getDigest()));
        return true;
    }

    private void deploy() throws Exception {
        previousVersion = version;
        version = ++newestVersion;
        steps.add("deploy " + version);
        build("v" + version, version, version);
        output(0, run("deploy", jars.resolve("v" + version + ".jar").toString(), "--activate", "--no-shadow"));
    }

    private void rollBack() {
        if (previousVersion < version) {
            steps.add("roll back to " + previousVersion);
            output(0, run("deploy", "--rollback"));
            int left = version;
            version = previousVersion;
            previousVersion = left;
        }
    }

    /** Deletes the jars that only the log needs, as an older node does. */
    private void loseJars() throws IOException {
        for (StoredJar jar : nodeJars()) {
            if (jar.isDeployed() && jar.version() != version && jar.version() != previousVersion) {
                steps.add("lose jar " + jar.version());
                Files.delete(jar.file());
                hasLostAJar = true;
            }
        }
    }

    private void archiveUnderFaults(ArchiveFeed feed) throws Exception {
        Archive faulty = new Archive(new FaultyStore(archive.store(), random.nextLong(), 50, true));
        Duration retain = random.nextInt(4) == 0 ? Duration.ZERO : null;
        boolean addsSnapshot = random.nextBoolean();
        steps.add("archive, retain " + retain + ", snapshot " + addsSnapshot);
        SnapshotArchiver snapshots = archiver(faulty, feed, retain);
        await(feed, () -> feed.leader().isPresent());
        for (int attempts = 0; ; attempts++) {
            assertThat(attempts).isLessThan(100_000);
            try {
                log.step(feed, 0);
                snapshots.step(feed, false);
                if (addsSnapshot || !snapshots.isRestorable()) {
                    snapshots.step(feed, true);
                }
                if (snapshots.isRestorable() && archive.head().last().timestampNanos() >= digests.lastKey()) {
                    return;
                }
            } catch (IOException | CompletionException e) {
                if (!archive.groupId().isEmpty()) {
                    requireTrueClaims(archive);
                }
                snapshots = random.nextInt(3) == 0 ? archiver(faulty, feed, retain) : snapshots;
            }
        }
    }

    private void requireRestorableToTheEnd() throws Exception {
        Findings findings = requireTrueClaims(archive);
        assertThat(findings.damage())
                .allMatch(damage -> hasLostAJar && damage.what().startsWith("the jar of version"));
        assertThat(restore(archive, RestorePoint.END))
                .isEqualTo(digests.lastEntry().getValue());
    }

    private Archive damagedCopy() throws Exception {
        Path copy = directory.resolve("copy");
        FileTree.delete(copy);
        FileTree.copy(folder, copy);
        for (int left = random.nextInt(2); left >= 0; left--) {
            List<Path> objects = FileTree.files(copy).stream()
                    .filter(file -> !file.getParent().endsWith("group"))
                    .sorted()
                    .toList();
            Path object = objects.get(random.nextInt(objects.size()));
            byte[] bytes = Files.readAllBytes(object);
            int fault = bytes.length == 0 ? 0 : random.nextInt(3);
            steps.add(List.of("delete ", "cut ", "change ").get(fault) + copy.relativize(object));
            if (fault == 0) {
                Files.delete(object);
            } else if (fault == 1) {
                Files.write(object, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            } else {
                bytes[random.nextInt(bytes.length)] ^= 1;
                Files.write(object, bytes);
            }
        }
        return Archive.open(copy.toString());
    }

    /** Restores the end of each range, and a random moment in it. */
    private Findings requireTrueClaims(Archive stored) throws Exception {
        ArchiveCheck check = new ArchiveCheck(behindBadNetwork(stored, true), null);
        Findings findings = check.run();
        for (RestorableRange range : check.ranges()) {
            long startNanos = Math.max(range.start().timestampNanos(), digests.firstKey());
            long endNanos = ChronoUnit.NANOS.between(Instant.EPOCH, range.end());
            if (startNanos <= endNanos) {
                for (long nanos : List.of(endNanos, random.nextLong(startNanos, endNanos + 1))) {
                    assertThat(restore(stored, new RestorePoint(Long.MAX_VALUE, nanos)))
                            .as("%s at %d", findings, nanos)
                            .isEqualTo(digests.floorEntry(nanos).getValue());
                }
            }
        }
        return findings;
    }

    private Archive behindBadNetwork(Archive stored, boolean changesBytes) {
        return new Archive(new RetryingStore(new FaultyStore(stored.store(), SEED + restored, 5, changesBytes), QUICK));
    }

    private State restore(Archive stored, RestorePoint until) throws Exception {
        FileTree.delete(directory.resolve("restored"));
        NodeConfig config = NodeConfigReader.read(config("restored", "first"));
        var first = VariantJar.open(jars.resolve("first.jar"), "sum", "plain");
        restored++;
        try (InputStream backup = behindBadNetwork(stored, false).backup(until, until)) {
            Restore.Restored result = new Restore(config, "test", first, List.of(), until).run(backup, folder);
            return new State(result.sequence(), result.digest());
        }
    }
}
