package io.dsfm.check.maelstrom;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the script {@code maelstrom/run}, and stops it as soon as a node reports that the mapping has failed. */
final class HarnessProcess {

    private static final long POLL_MILLIS = 100;
    private static final int EXIT_UNEXPECTED_VERDICT = 1;
    private static final int EXIT_USAGE = 2;

    private HarnessProcess() {}

    /** Returns the script in the directory of the launcher that started this process. */
    static Path script() throws CommandException {
        Path script = Path.of(System.getProperty("dsfm.home", ""), "maelstrom", "run");
        if (!Files.isExecutable(script)) {
            throw CommandException.usage("'" + script + "' is missing or not executable; install the complete archive");
        }
        return script;
    }

    /** Runs a test whose files go into {@code directory}, which exists. The script prints the summary. */
    static ExitCode run(Path script, List<String> arguments, Map<String, String> environment, Path directory)
            throws CommandException, IOException, InterruptedException {
        Path failure =
                directory.resolve("mapping-failure-" + ProcessHandle.current().pid() + ".txt");
        Files.deleteIfExists(failure);
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().remove("DSFM_CLASSPATH"); // it would appear in the command that repeats the test
        builder.environment().putAll(environment);
        builder.environment().put("DSFM_PROJECT_DIRECTORY", directory.toString());
        builder.environment().put("DSFM_PROJECT_FAILURE", failure.toString());

        Process process = builder.start();
        Thread onSignal = new Thread(() -> kill(process), "stop-harness");
        Runtime.getRuntime().addShutdownHook(onSignal);
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (Files.exists(failure)) {
                kill(process);
            }
        }
        if (Files.exists(failure)) {
            throw CommandException.failed("no verdict, because " + Files.readString(failure));
        }
        return switch (process.exitValue()) {
            case 0 -> ExitCode.OK;
            case EXIT_UNEXPECTED_VERDICT -> ExitCode.DIVERGENCE;
            case EXIT_USAGE -> ExitCode.USAGE;
            default -> ExitCode.FAILED;
        };
    }

    /** Kills the script first, so that it reports no verdict on a test whose nodes were killed. */
    private static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
