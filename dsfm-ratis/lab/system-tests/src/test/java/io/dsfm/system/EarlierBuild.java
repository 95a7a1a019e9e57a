package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Builds an earlier version of DSFM from the Git history, so that it has its own launcher and libraries. */
final class EarlierBuild {

    private static final String REPOSITORY =
            Path.of("../../..").toAbsolutePath().toString();

    private EarlierBuild() {}

    /** Returns a built checkout of a commit, in a new folder of the directory. */
    static Path of(String commit, Path directory) throws IOException, InterruptedException {
        Workspace checkout = new Workspace(Files.createDirectories(directory.resolve(commit)));
        try (Program git = checkout.start(Map.of(), "bash", "-c", "git -C \"$0\" cat-file -e $1", REPOSITORY, commit)) {
            assumeTrue(git.process().waitFor() == 0, "no commit " + commit + " here; this test needs a full Git clone");
        }
        String script = "git -C \"$0\" archive $1 | tar -x; ./dsfm --version"; // the launcher builds on first use
        try (Program build = checkout.start(
                Map.of("DSFM_CACHE", "off"), "bash", "-eo", "pipefail", "-c", script, REPOSITORY, commit)) {
            int exitCode = build.process().waitFor();
            assertThat(exitCode).as(build.output()).isZero();
        }
        return checkout.directory();
    }
}
