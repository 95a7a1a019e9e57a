package io.dsfm.ratis.node.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.support.disk.SmallFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class MemberListStoreTest {
    @TempDir
    Path directory;

    /** Opening a named pipe blocks like a frozen disk, and its fsync then fails. */
    @Test
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theCallerDoesNotWaitForTheDiskAndAFailedWriteIsRepeated() throws Exception {
        Path pipe = directory.resolve(SmallFile.MEMBERS.fileName() + DurableFile.TEMP_SUFFIX);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        HostPort address = HostPort.parse("127.0.0.1:1");
        MemberList list = MemberList.ofConfiguration(List.of(new Member("n1", address, address, null, Role.VOTER)));
        MemberListStore store = new MemberListStore(directory, null);

        store.store(list);
        assertThat(Files.readString(pipe)).contains("voter n1");
        store.awaitWritten();
        assertThat(MemberListFile.read(directory)).isNull();

        Files.delete(pipe);
        store.store(list);
        store.close();
        assertThat(MemberListFile.read(directory)).isEqualTo(list);
    }
}
