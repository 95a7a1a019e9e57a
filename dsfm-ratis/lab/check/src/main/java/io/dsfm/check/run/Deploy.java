package io.dsfm.check.run;

import io.dsfm.check.observed.Observations.Problem;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A {@code dsfm deploy} that a fault may interrupt. It runs no shadow, because versions may differ on purpose.
 *
 * <p>Threading: one thread.
 */
final class Deploy {

    /** A deploy may also be interrupted by an election that follows the fault. */
    private static final int REPEATS_MAX = 3;

    private static final String ERROR_PREFIX = "dsfm deploy: ";

    private final String[] arguments;
    private final CompletableFuture<Optional<String>> firstAttempt;

    private Deploy(String[] arguments) {
        this.arguments = arguments;
        this.firstAttempt =
                CompletableFuture.supplyAsync(() -> attempt(arguments), task -> Daemons.start("deploy", task));
    }

    static Deploy begin(Path jar, List<HostPort> nodes) {
        String addresses = nodes.stream().map(HostPort::toString).collect(Collectors.joining(","));
        return new Deploy(new String[] {
            "deploy", "--nodes", addresses, "--activate", "--no-shadow", "--allow-breaking-changes", jar.toString()
        });
    }

    /** Waits for the deploy, and repeats it if it has failed, as an operator would. */
    void complete(GroupWatch watch, Duration timeout) throws InterruptedException {
        Optional<String> failure = firstAttempt.join();
        for (int repeats = 0; failure.isPresent() && watch.awaitReady(timeout); repeats++) {
            if (repeats == REPEATS_MAX) {
                watch.report(new Problem(Problem.Kind.DEPLOY, "the group refuses the new version", failure.get()));
                return;
            }
            failure = attempt(arguments);
        }
    }

    /** Returns the command's error if it has failed. */
    private static Optional<String> attempt(String[] arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), arguments)
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        System.err.print(output);
        return exitCode == 0 ? Optional.empty() : Optional.of(error(output.toString()));
    }

    /** Leaves out the progress, and the advice to abandon the deploy, which is for a group that lives on. */
    private static String error(String output) {
        return output.lines()
                .filter(line -> line.startsWith(ERROR_PREFIX) && !line.contains("--abandon"))
                .map(line -> line.substring(ERROR_PREFIX.length()))
                .collect(Collectors.joining("\n"));
    }
}
