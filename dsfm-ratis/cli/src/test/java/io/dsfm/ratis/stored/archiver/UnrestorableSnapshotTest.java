package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The application writes a snapshot whose checksums are right, but which does not restore. */
@Tag("slow")
@Timeout(300)
final class UnrestorableSnapshotTest extends ArchivedNodeFixture {
    private static final int FAILED = ExitCode.INTERNAL.code();

    @Test
    void onlyAReplayFindsItAndARestoreFallsBack() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot");
        for (String source : sources()) {
            assertThat(output(0, CommandRun.of("verify", "--replay", source))).doesNotContain("Only checksums");
        }

        reachTheFaultyState();
        once("--snapshot");
        submit("two").get();
        once();

        for (String source : sources()) {
            assertThat(output(0, CommandRun.of("verify", source))).contains("Only checksums", "--replay");
            assertThat(output(FAILED, CommandRun.of("verify", "--replay", source)))
                    .contains("cannot restore");
        }
        assertThat(restore(0, "first")).contains("falling back to sequence 1 ", "sequence=3,");
        assertThat(restore(FAILED, "first", "--until", "2"))
                .contains("falling back", "cannot write the restored state");

        archive.deleteBefore(archive.snapshots().get(2));
        assertThat(restore(FAILED, "first")).contains("cannot restore").doesNotContain("falling back");
    }

    @Test
    void anotherVariantWritesTheRestoredState() throws Exception {
        start("first");
        submit("one").get();
        reachTheFaultyState();
        String backup = directory.resolve("backup").toString();
        output(0, run("backup", backup));
        build("sound", SOURCE.formatted(1, 1).replace("\"plain\"", "\"sound\"").replace("== 777", "< 0"));
        Path config = config("again", "first");
        String second = "first.jar'}, {variant: sound, jar: '" + jars.resolve("sound.jar") + "'}";
        Files.writeString(config, Files.readString(config).replace("first.jar'}", second));

        assertThat(output(0, CommandRun.of("restore", backup, "--config", config.toString())))
                .contains("live: sequence=2,");

        stop();
        node = DsfmNode.start(NodeConfigReader.read(config), new StateMachineCatalog(List.of()));
        client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(1)).build());
        assertThat(submit("x").get().reply()).asString().isEqualTo("778");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aRestoreFromAPipeSucceedsIfOnlyTheWriterCannotReadItsSnapshot() throws Exception {
        start("first");
        submit("one").get();
        String backup = directory.resolve("backup").toString();
        output(0, run("backup", backup));
        String source = SOURCE.formatted(1, 1).replace("\"plain\"", "\"unreading\"");
        build("unreading", source.replace("readLong();", "readLong() + 1;"));
        Path config = config("again", "first");
        String writer = "{variant: unreading, jar: '" + jars.resolve("unreading.jar") + "'}, {variant: plain";
        Files.writeString(config, Files.readString(config).replace("{variant: plain", writer));
        String pipe = directory.resolve("pipe").toString();
        assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
        Process feeder = new ProcessBuilder("cp", backup, pipe).start();

        CommandRun restore = CommandRun.of("restore", pipe, "--config", config.toString());

        feeder.destroy();
        assertThat(output(0, restore)).contains("live: sequence=1,");
    }

    @Test
    void retentionKeepsTheLastSnapshotThatPassedATest() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot", "--test-every", "1d");
        reachTheFaultyState();
        once("--snapshot");

        assertThat(expireAll().err()).contains("the test of a restore failed");
        assertThat(archive.snapshots().get(0).sequence()).isEqualTo(1);

        submit("two").get();
        once("--snapshot");
        output(0, expireAll());
        output(0, expireAll());
        assertThat(archive.snapshots().get(0).sequence()).isEqualTo(3);
    }

    private void reachTheFaultyState() throws Exception {
        submit("x".repeat(774)).get();
    }

    private CommandRun expireAll() throws Exception {
        long expiredMillis = System.currentTimeMillis() + 1_000;
        await(() -> {
            once();
            return archive.head().throughMillis() > expiredMillis;
        });
        return run(
                "archive",
                folder.toString(),
                "--once",
                "--retain",
                "1s",
                "--snapshot-every",
                "1d",
                "--test-every",
                "1d");
    }

    private List<String> sources() {
        String backup = directory.resolve("backup").toString();
        output(0, run("backup", backup));
        return List.of(directory.resolve("live").toString(), backup, folder.toString());
    }
}
