package io.dsfm.ratis.node.group.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What part a node has in its group by data of version 0.1, which do not say. */
final class JoinStateLoaderTest {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;

    private Path current;

    @BeforeEach
    void voted() throws Exception {
        current = Files.createDirectories(directory.resolve("raft/group/current"));
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
    }

    @Test
    void aNodeThatHasNoEntryIsNew() throws Exception {
        Files.write(current.resolve("log_inprogress_0"), Arrays.copyOf(HEADER, 4_096));

        assertThat(part().status()).isEqualTo(JoinStatus.NEW);
    }

    /** It is repaired later, and the node must not be taken for a new one meanwhile, nor refused. */
    @Test
    void aNodeWhoseOnlyEntryIsTornHasTakenPart() throws Exception {
        byte[] torn = Arrays.copyOf(HEADER, 4_096);
        torn[HEADER.length] = 100; // the length of an entry, of which the first bytes are there
        torn[HEADER.length + 1] = 8;
        torn[HEADER.length + 2] = 1;
        Files.write(current.resolve("log_inprogress_0"), torn);

        assertThat(part().status()).isEqualTo(JoinStatus.FULL);
        assertThat(part().identity()).isEqualTo(JoinState.FIRST_FORMAT);
    }

    private JoinState part() throws Exception {
        return JoinStateLoader.open(directory, directory.resolve("raft"), true);
    }
}
