package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An archive continues after a gap only with its own history. */
@Tag("slow")
@Timeout(300)
final class ArchiveGapTest extends ArchivedNodeFixture {

    ArchiveGapTest() {
        settings = "snapshots: {kept: 1}";
    }

    @Test
    void refusesASecondRestoreOfOneBackupButContinuesTheFirst() throws Exception {
        Path live = directory.resolve("live");
        String backup = directory.resolve("backup").toString();
        node = DsfmNode.start(NodeConfigReader.read(config("origin", "first")), new StateMachineCatalog(List.of()));
        client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(2)).build());
        submit("one").get();
        output(0, run("backup", backup));
        stop();
        String[] restore = {
            "restore", backup, "--config", config("live", "first").toString()
        };
        output(0, CommandRun.of(restore));
        start("first");
        submit("two").get();
        once();
        stop();
        Path firstRestore = Files.move(live, directory.resolve("first-restore"));
        EntryMark archived = archive.head().last();

        output(0, CommandRun.of(restore));
        startAndCompact();
        assertThat(output(8, run("archive", folder.toString(), "--once", "--retain", "1s")))
                .contains("history differs");
        stop();
        Files.delete(RaftDirectory.of(live, "live").path().resolve("compacted-terms")); // as if version 1.0 had run
        start("first");
        assertThatThrownBy(this::crossGap).hasMessageContaining("no reachable node can confirm");
        assertThat(archive.head().last()).isEqualTo(archived);

        replaceData(firstRestore);
        startAndCompact();
        crossGap();
        assertThat(log.gaps).hasValue(1);
    }

    /** The copy began the term first, so neither its term nor its time contradicts the archive's last entry. */
    @Test
    void refusesACopyOfTheDiskThatUsedTheSameTerm() throws Exception {
        start("first");
        submit("one").get();
        stop();
        FileTree.copy(directory.resolve("live"), directory.resolve("original"));
        start("first");
        submitPast(60);
        stop();
        FileTree.copy(directory.resolve("live"), directory.resolve("copy"));
        replaceData(directory.resolve("original"));
        start("first");
        submit("two").get();
        once();

        replaceData(directory.resolve("copy"));
        start("first");
        compact();

        assertThatThrownBy(this::crossGap).hasMessageContaining("history differs");
    }

    private void replaceData(Path other) throws IOException {
        stop();
        FileTree.delete(directory.resolve("live"));
        Files.move(other, directory.resolve("live"));
    }

    private void submitPast(long index) throws Exception {
        Result result;
        do {
            result = submit("four").get();
        } while (result.index() <= index);
    }

    private void startAndCompact() throws Exception {
        start("first");
        submitPast(archive.head().index());
        start("first"); // closes the segment
        compact();
    }

    private void compact() throws Exception {
        submit("four").get();
        output(0, run("snapshot"));
        Path segments = RaftDirectory.of(directory.resolve("live"), "live").segments();
        await(() -> SegmentName.in(segments).size() == 1);
    }

    /** Runs an archiver, without its wait for a node that may have the missing entries. */
    private void crossGap() throws Exception {
        log = new LogArchiver(archive, "");
        log.head = archive.head();
        try (ArchiveFeed feed = feed()) {
            await(feed, () -> feed.leader().isPresent());
            log.step(feed, 0);
            log.step(feed, 60_000);
        } finally {
            log.stop();
        }
    }
}
