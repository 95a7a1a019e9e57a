package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.stored.verify.FileCheck;
import io.dsfm.ratis.stored.verify.Finding;
import io.dsfm.ratis.stored.verify.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Directories that real nodes wrote, whole and damaged. */
@Tag("slow")
final class VerifyTest extends ReplayedGroup {

    @Test
    void findsNothingWrongWhileANodeWritesRenamesAndPurges() throws Exception {
        group.start();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            for (int round = 0; round < 5; round++) {
                submitQuietly(600, 20);
                takeSnapshot("n1");
            }
        });
        long looks = 0;
        do {
            for (String node : List.of("n1", "n2", "n3")) {
                assertThat(DirectoryCheck.of(directory.resolve(node)).damage()).isEmpty();
            }
            looks++;
        } while (!load.isDone());
        load.get();
        assertThat(looks).isPositive();
    }

    @Test
    void tellsHowFarWholeDataReachAndChangesNothing() throws Exception {
        group.start();
        submit(400, 20);
        group.digestsAt(400);
        takeSnapshot("n1");
        submit(100, 20);
        group.digestsAt(500);
        stopAll();
        SortedMap<Path, String> before = contents("n1");

        Findings findings = DirectoryCheck.of(directory.resolve("n1"));

        assertThat(findings.damage()).isEmpty();
        assertThat(findings.subject()).isEqualTo("node n1 of group test, application ledger, version 1");
        assertThat(findings.parts())
                .anyMatch(part -> part.startsWith("snapshots: 1, the newest through sequence 400,"))
                .anyMatch(part -> part.startsWith("log: intact through entry "))
                .contains("results: 1 to 500");
        assertThat(contents("n1")).isEqualTo(before);
        for (Path file : find("n1", "log_.*|snapshot\\.\\d+_\\d+")) {
            assertThat(FileCheck.of(file).damage()).isEmpty();
        }
    }

    @Test
    void saysThatItDoesNotCheckALocalSnapshot() throws Exception {
        group.start();
        submit(400, 20);
        group.digestsAt(400);
        stopAll();
        Path data = directory.resolve("n1");
        LocalSnapshotStore store = new LocalSnapshotStore(
                RaftDirectory.of(data, "test"), SnapshotFile.Identity.of(DataIdentity.read(data)));
        LocalSnapshotDirectory local = store.create(new EntryId(1, 1), new WriteControl(false), false);
        local.write(Versions.ANY, out -> out.write(new byte[1_000]));
        store.tryPublish(local, () -> {});

        Findings found = DirectoryCheck.of(data);

        assertThat(found.damage()).isEmpty();
        assertThat(found.parts()).anyMatch(part -> part.startsWith("local snapshot: ") && part.contains("not checked"));
    }

    @Test
    void namesEachDamagedFileAndWhatToDo() throws Exception {
        group.start();
        submit(1_000, 40);
        group.digestsAt(1_000);
        // Not at the leader, which would have a follower write one too. A gap before a snapshot is no damage.
        String leader = group.awaitLeader();
        String follower = group.othersThan(leader).get(0);
        takeSnapshot(follower);
        stopAll();
        Path segment = find(leader, "log_.*").get(1);
        Path snapshot = find(follower, "snapshot\\.\\d+_\\d+").get(0);

        flip(segment);
        flip(snapshot);

        assertThat(damage(leader)).singleElement().satisfies(finding -> {
            assertThat(finding.what()).contains(segment.toString()).contains("at byte ");
            assertThat(finding.remedy()).contains("it repairs this");
        });
        assertThat(damage(follower)).singleElement().satisfies(finding -> {
            assertThat(finding.what()).contains(snapshot.toString()).contains("checksum mismatch");
            assertThat(finding.remedy()).startsWith("no action needed: the node starts from its log alone");
        });
        assertThat(FileCheck.of(segment).damage()).hasSize(1);
        assertThat(FileCheck.of(snapshot).damage()).hasSize(1);
        group.startAllOf(group.othersThan(leader).toArray(String[]::new));
        group.awaitLeader(); // the damaged snapshot needs no action

        Files.delete(segment);
        assertThat(damage(leader))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("are missing before "));
    }

    @Test
    void findsWhatIsLostOfTheRest() throws Exception {
        group.start();
        submit(100, 20);
        group.digestsAt(100);
        stopAll();
        Path data = directory.resolve("n3");
        Path vote = first(data, "raft-meta");
        Path results = first(data, ".*\\.results");
        Path copy = directory.resolve("copy");

        SyncedEntryFile synced = new SyncedEntryFile(directory.resolve("n2"));
        long lostIndex = synced.syncedIndex() + 1;
        synced.resetTo(new EntryId(1, lostIndex));
        assertThat(damage("n2"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains(lostIndex + " are missing", "log-synced"));

        copy(data, copy);
        Files.delete(vote);
        assertThat(damage("n3")).extracting(Finding::what).anyMatch(what -> what.contains(vote + " "));

        Files.writeString(copy.resolve("membership"), "standing=full\n");
        assertThat(DirectoryCheck.of(copy).damage())
                .extracting(Finding::what)
                .anyMatch(what -> what.contains(copy.resolve("membership").toString()));

        byte[] whole = Files.readAllBytes(results);
        flip(results); // whole records are behind it
        assertThat(damage("n3")).extracting(Finding::what).anyMatch(what -> what.contains(results.toString()));
        Files.write(results, Arrays.copyOf(whole, whole.length - 5));
        assertThat(damage("n3")).extracting(Finding::what).anyMatch(what -> what.contains(results.toString()));
        Path note = data.resolve("stopped-in-order");
        Files.delete(note); // then a crash may have left it so
        assertThat(damage("n3")).extracting(Finding::what).noneMatch(what -> what.contains(results.toString()));
        Files.write(results, whole);

        Path next = results.resolveSibling("%019d.results".formatted(101));
        Files.write(next, new byte[0]);
        flip(results);
        assertThat(damage("n3")).extracting(Finding::what).anyMatch(what -> what.contains(results.toString()));

        Files.delete(copy.resolve("dsfm.properties"));
        assertThatThrownBy(() -> DirectoryCheck.of(copy))
                .isInstanceOf(DamagedDataException.class)
                .hasMessageContaining("copy the file from another node");
        assertThatThrownBy(() -> DirectoryCheck.of(directory))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("accepted: the data-directory of a node");
        assertThatThrownBy(() -> FileCheck.of(vote.resolveSibling("raft-meta.conf")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("found an unrecognized file");
    }

    private List<Finding> damage(String node) throws Exception {
        return DirectoryCheck.of(directory.resolve(node)).damage();
    }

    private static Path first(Path data, String name) throws IOException {
        try (var files = Files.walk(data)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 3] ^= 0x10;
        Files.write(file, bytes);
    }
}
