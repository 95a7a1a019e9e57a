package io.dsfm.ratis.cli;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.cli.node.NodeRun;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.Overrides;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceConfigurationError;
import picocli.CommandLine;

/**
 * Runs the usual forms of {@code dsfm node} without picocli, whose classes are too old for a CDS archive and would take a fifth of
 * a node's start. Any other form, and any mistake in the arguments or the environment, is left to picocli.
 *
 * <p>Threading: the main thread.
 */
record PlainNodeCommand(List<Path> configFiles, boolean createsArchive) {
    private static final String NAME = "node";
    private static final String CONFIG_PREFIX = "--config=";

    /** Returns empty unless the only options are {@code --config} and {@code --no-warm-up}. */
    static Optional<PlainNodeCommand> parse(List<String> arguments) {
        Iterator<String> words = arguments.iterator();
        if (!words.hasNext() || !words.next().equals(NAME)) {
            return Optional.empty();
        }
        List<String> files = new ArrayList<>();
        boolean createsArchive = true;
        while (words.hasNext()) {
            String word = words.next();
            if ((word.equals("--config") || word.equals("-c")) && words.hasNext()) {
                files.add(words.next());
            } else if (word.startsWith(CONFIG_PREFIX)) {
                files.add(word.substring(CONFIG_PREFIX.length()));
            } else if (word.equals("--no-warm-up") && createsArchive) {
                createsArchive = false;
            } else {
                return Optional.empty();
            }
        }
        if (files.isEmpty() || !files.stream().allMatch(PlainNodeCommand::isPlainPath)) {
            return Optional.empty();
        }
        return Optional.of(new PlainNodeCommand(files.stream().map(Path::of).toList(), createsArchive));
    }

    /** Excludes what picocli would take for an option or an argument file, or would reject. */
    private static boolean isPlainPath(String word) {
        return word.matches("[\\w./][\\w./ -]*");
    }

    /** Runs the nodes and returns the exit code, or returns empty if picocli must take over. */
    OptionalInt tryRun(Map<String, String> environment) {
        try {
            LogLevel.configure(environment, "INFO");
            ApplicationClassPath.ofProcess().loader();
        } catch (IllegalArgumentException | ServiceConfigurationError | LinkageError e) {
            return OptionalInt.empty();
        }
        return ProvidedCommands.hasApplicationCommands() ? OptionalInt.empty() : OptionalInt.of(run(environment));
    }

    private int run(Map<String, String> environment) {
        try {
            List<NodeConfig> configs = new ArrayList<>();
            for (Path file : configFiles) {
                configs.add(NodeConfigReader.read(file, new Overrides(environment, Map.of(), true)));
            }
            List<String> configArguments =
                    List.of(CONFIG_PREFIX + configFiles.get(0).toAbsolutePath());
            PrintWriter err = new PrintWriter(System.err, true, Charset.defaultCharset());
            new NodeRun(configFiles, configArguments, createsArchive, false, StandardOutput.text(), err).run(configs);
            return ExitCode.OK.code();
        } catch (Exception e) {
            return FailureReport.onFailure(
                    e, parser(environment).getSubcommands().get(NAME));
        } catch (Error e) {
            return FailureReport.onError(e, parser(environment));
        }
    }

    private static CommandLine parser(Map<String, String> environment) {
        return Dsfm.commandLine(environment, System.in, NAME);
    }
}
