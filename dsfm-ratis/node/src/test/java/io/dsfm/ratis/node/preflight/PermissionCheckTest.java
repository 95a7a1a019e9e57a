package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.TestGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Good data that are out of reach, as after a copy by another user. The user root reaches everything, and is not asked. */
final class PermissionCheckTest {

    @TempDir
    private Path directory;

    @Test
    void namesTheFileThatTheNodeMayNotUse() throws Exception {
        NodeConfig config = new TestGroup(directory, "plain").config("n1");
        Path logs = Files.createDirectories(config.dataDirectory().resolve("raft"));
        Path closed = Files.createFile(logs.resolve("log_0-7"));
        Path open = Files.createFile(logs.resolve("log_inprogress_8"));
        assertThatCode(() -> PermissionCheck.require(config)).doesNotThrowAnyException();

        permit(closed, "r--r--r--");
        assertThatCode(() -> PermissionCheck.require(config)).doesNotThrowAnyException();
        permit(open, "r--r--r--");
        assumeThat(Files.isWritable(open)).isFalse();
        assertRefused(config, open);
        permit(open, "rw-r--r--");
        permit(closed, "---------");
        assertRefused(config, closed);
        permit(closed, "r--r--r--");
        permit(logs, "---------");
        assertRefused(config, logs);
        permit(logs, "rwxr-xr-x");
    }

    private static void assertRefused(NodeConfig config, Path file) {
        assertThatThrownBy(() -> PermissionCheck.require(config))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("has no permission for " + file);
    }

    private static void permit(Path file, String permissions) throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }
}
