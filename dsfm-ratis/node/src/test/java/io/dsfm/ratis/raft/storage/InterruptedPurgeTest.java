package io.dsfm.ratis.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.segment.Records;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process leaves that dies while Ratis purges the log. */
final class InterruptedPurgeTest {

    private RaftDirectory group;
    private Path directory;

    @BeforeEach
    void createDirectory(@TempDir Path data) throws IOException {
        group = RaftDirectory.of(data, "group");
        directory = Files.createDirectories(group.segments());
    }

    @Test
    void whatIsBeforeTheGapIsSetAsideIfASnapshotHoldsIt() throws Exception {
        write("log_0-9", "log_10-19", "log_30-39", "log_inprogress_40", "raft-meta");

        InterruptedPurge.finish(group, new EntryId(1, 29));

        assertThat(files()).containsExactly("log_30-39", "log_inprogress_40", "raft-meta");
        assertThat(group.damagedFiles().files())
                .extracting(file -> file.getFileName().toString())
                .containsExactlyInAnyOrder("log_0-9", "log_10-19");
    }

    @Test
    void whatNoSnapshotHoldsStays() throws Exception {
        write("log_0-9", "log_10-19", "log_30-39", "log_inprogress_40");

        InterruptedPurge.finish(group, new EntryId(1, 28));

        assertThat(files()).containsExactly("log_0-9", "log_10-19", "log_30-39", "log_inprogress_40");
    }

    @Test
    void aLogWithoutAGapStaysWhole() throws Exception {
        write("log_0-9", "log_10-19", "log_inprogress_20");

        InterruptedPurge.finish(group, new EntryId(1, 19));

        assertThat(files()).containsExactly("log_0-9", "log_10-19", "log_inprogress_20");
    }

    @Test
    void aConflictingLogIsStillRecognizedIfItsDeletionIsInterrupted() throws Exception {
        write("log_0-9", "log_10-19");
        Files.createDirectories(directory.resolve("log_20-29").resolve("prevents the deletion"));
        EntryId covered = new EntryId(2, 19);

        assertThatThrownBy(() -> InterruptedPurge.finish(group, covered)).isInstanceOf(IOException.class);

        assertThat(InterruptedPurge.deletesAll(directory, covered)).isTrue();
    }

    @Test
    void aLogThatEndsBeforeTheSnapshotGoes() throws Exception {
        write("log_0-9", "log_inprogress_10", "raft-meta");

        InterruptedPurge.finish(group, new EntryId(1, 11));

        assertThat(files()).containsExactly("raft-meta");
    }

    @Test
    void aLogThatHasAnotherEntryInThePlaceOfTheSnapshotsLastGoes() throws Exception {
        write("log_0-9", "log_inprogress_10", "raft-meta");

        InterruptedPurge.finish(group, new EntryId(2, 5));

        assertThat(files()).containsExactly("raft-meta");
    }

    /** Segments with entries of term 1; an open one has one entry. */
    private void write(String... names) throws IOException {
        for (String name : names) {
            Matcher range =
                    Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?").matcher(name);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            if (range.matches()) {
                bytes.writeBytes(Records.HEADER);
                long first = Long.parseLong(range.group(1));
                long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
                for (long index = first; index <= last; index++) {
                    bytes.writeBytes(Records.record(index));
                }
            }
            Files.write(directory.resolve(name), bytes.toByteArray());
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
