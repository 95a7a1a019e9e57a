package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.BuildIdentity;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A build changes its behaviour, but not its version. */
@Tag("slow")
@Timeout(300)
final class ChangedBuildTest extends ArchivedNodeFixture {

    @Test
    void theArchiveAndABackupFromTheOldestSnapshotStillRestore() throws Exception {
        start("first");
        submit("one").get();
        once();
        output(0, run("snapshot"));
        start("differing");
        await(() -> nodeJars().size() == 1 && node.isReady());
        submit("two").get();

        once();
        String backup = directory.resolve("backup").toString();
        output(0, run("backup", backup, "--oldest"));

        assertThat(restore(0, "differing")).contains("sequence=2,");
        output(0, CommandRun.of("verify", "--replay", "--latest", folder.toString()));
        String config = config("from-backup", "differing").toString();
        assertThat(output(0, CommandRun.of("restore", backup, "--config", config)))
                .contains("sequence=2,");
    }

    @Test
    void theIdentityOfAClassDirectoryCoversItsClassesAndResourcesButNotItsPath() throws Exception {
        Path copy = directory.resolve("classes");
        FileTree.copy(jars.resolve("first"), copy);
        long first = identity(jars.resolve("first"));
        assertThat(identity(copy)).isEqualTo(first).isNotEqualTo(identity(jars.resolve("differing")));

        Files.writeString(copy.resolve("rates.csv"), "1");
        assertThat(identity(copy)).isNotEqualTo(first);
    }

    private long identity(Path classes) throws IOException {
        Build build = new Build(InstanceProfile.of("plain"), VariantJar.open(classes, "sum", "plain"));
        return BuildIdentity.of(build, directory.resolve("live"));
    }
}
