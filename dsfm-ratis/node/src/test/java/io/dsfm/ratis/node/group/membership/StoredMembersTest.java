package io.dsfm.ratis.node.group.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.storage.ConfigurationFile;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a membership change and a log compaction, the node's list and Ratis's copy of it repair each other. */
final class StoredMembersTest {

    private static final List<Member> VOTERS = List.of(member(1, Role.VOTER), member(2, Role.VOTER));
    private static final MemberList MEMBERS = new MemberList(5, VOTERS, List.of(member(3, Role.OBSERVER)));
    private static final List<Member> OUTDATED = VOTERS.subList(0, 1);

    @TempDir
    private Path directory;

    private RaftDirectory raft;
    private ConfigurationFile copy;

    @BeforeEach
    void store() throws Exception {
        Files.writeString(
                directory.resolve("dsfm.properties"),
                "format-version=3\ngroup=g\nnode=n1\napplication=a\nspecification-version=1\n");
        JoinStateFile.write(directory, JoinState.empty(1).withStatus(JoinStatus.FULL));
        MemberListFile.write(directory, MEMBERS);
        raft = RaftDirectory.of(directory, "g");
        Files.createDirectories(raft.segments());
        Files.createFile(Files.createDirectories(raft.snapshots()).resolve("snapshot.1_9"));
        copy = new ConfigurationFile(raft, MEMBERS.index(), MEMBERS.voters(), MEMBERS.observers());
        copy.repair(false);
    }

    @Test
    void noFlippedBitInTheCopyChangesTheMembers() throws IOException {
        Path file = raft.segments().resolve("raft-meta.conf");
        byte[] intact = Files.readAllBytes(file);

        for (int at = 0; at < intact.length; at += 3) {
            byte[] damaged = intact.clone();
            damaged[at] ^= (byte) (1 << (at % Byte.SIZE));
            Files.write(file, damaged);

            copy.repair(false);

            assertThat(ConfigurationFile.read(raft))
                    .as("byte " + at)
                    .extracting("voters", "observers")
                    .containsExactly(MEMBERS.voters(), MEMBERS.observers());
        }
    }

    @Test
    void aLostListIsRebuiltFromTheCopyWhateverTheConfigurationSays() throws Exception {
        Files.delete(directory.resolve("members"));
        assertThat(MemberListFile.readOrRepair(directory, OUTDATED)).isEqualTo(MEMBERS);

        Files.writeString(directory.resolve("members"), "");
        assertThat(MemberListFile.readOrRepair(directory, OUTDATED)).isEqualTo(MEMBERS);
        assertThat(MemberListFile.read(directory)).isEqualTo(MEMBERS);
    }

    @Test
    void aNodeThatStoppedBeforeItWroteTheListStartsFromItsLog() throws Exception {
        Files.delete(directory.resolve("members"));
        new ConfigurationFile(raft, MEMBERS.index(), List.of(member(4, Role.VOTER)), List.of()).repair(false);

        assertThat(MemberListFile.readOrRepair(directory, OUTDATED)).isNull();
    }

    @Test
    void withoutEitherFileTheConfigurationMustListTheVoters() throws Exception {
        Files.delete(directory.resolve("members"));
        Files.delete(raft.segments().resolve("raft-meta.conf"));

        assertThatThrownBy(() -> MemberListFile.readOrRepair(directory, OUTDATED))
                .isInstanceOf(DamagedDataException.class)
                .hasMessageContaining("the file is missing");
        assertThat(MemberListFile.readOrRepair(directory, VOTERS)).isNull();
    }

    private static Member member(int number, Role role) {
        return new Member("n" + number, HostPort.parse("h:1" + number), HostPort.parse("h:2" + number), null, role);
    }
}
