package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cli.CommandRun;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Root runs the commands that write to the data directory of a node whose user is nobody. */
@Tag("slow")
@Timeout(300)
final class CommandsAsRootTest extends ArchivedNodeFixture {

    private static final String WARNING = "belong to root";

    private String backup;
    private String live;

    @BeforeEach
    void stopANodeOfAnotherUser() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "this test must run as root");
        start("first");
        submit("one").get();
        backup = directory.resolve("backup").toString();
        output(0, run("backup", backup));
        stop();
        live = config("live", "first").toString();
        shell("chown -R nobody: live");
    }

    @Test
    void aRestoreWarnsEvenIfItFails() throws Exception {
        String restored = config("restored", "first").toString();

        followWarning(1, "restored", "restore", backup, "--config", restored, "--until", "99");
        followWarning(0, "restored", "restore", backup, "--config", restored);

        assertThat(output(2, CommandRun.of("restore", backup, "--config", restored)))
                .contains("already holds")
                .doesNotContain(WARNING);
    }

    @Test
    void aForcedRecoveryWarns() throws Exception {
        settings = "release: covered";
        config("live", "first");
        Files.delete(directory.resolve("live/stopped-in-order"));

        assertThat(output(2, CommandRun.of("force-recovery", "--config", live))).doesNotContain(WARNING);
        followWarning(0, "live", "force-recovery", "--config", live, "--accept-loss");
    }

    @Test
    void aRecoveryWarns() throws Exception {
        assertThat(output(0, CommandRun.of("recover", "--config", live))).doesNotContain(WARNING);
        followWarning(0, "live", "recover", "--config", live, "--accept-loss", backup);
    }

    /** Runs a command, and then the remedy that it prints. */
    private void followWarning(int exitCode, String data, String... command) throws Exception {
        CommandRun run = CommandRun.of(command);
        assertThat(output(exitCode, run)).contains(WARNING);

        shell(run.err().replaceFirst("(?s).*(chown [^\\n]*).*", "$1").replace("USER", "nobody"));
        shell("test -z \"$(find " + data + " ! -user nobody)\"");
    }

    private void shell(String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .start();
        assertThat(shell.waitFor()).as(script).isZero();
    }
}
