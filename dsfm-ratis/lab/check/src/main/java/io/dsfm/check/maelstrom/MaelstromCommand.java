package io.dsfm.check.maelstrom;

import io.dsfm.check.project.Build;
import io.dsfm.check.project.Mapping;
import io.dsfm.check.project.Project;
import io.dsfm.check.report.ShellWords;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.common.DsfmCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm maelstrom}: parses the options, and finds what the nodes need. */
@Command(
        name = "maelstrom",
        description = {
            "Tests your application's consistency with Maelstrom.",
            "Run it in the project's folder. Three nodes run your jar while the network is partitioned, and a checker validates the history. A MaelstromMapping among the test classes translates the workload's messages (docs/start/maelstrom.md).",
            "Downloads Maelstrom once, unless MAELSTROM_HOME names an unpacked copy, and needs gnuplot. Takes about two minutes. Exits with 5 unless the verdict is 'valid', and with 1 if the harness cannot run or the mapping throws."
        })
final class MaelstromCommand extends DsfmCommand {

    private static final String DIRECTORY_NAME = "dsfm-maelstrom";

    @Parameters(index = "0", paramLabel = "WORKLOAD", description = "Maelstrom's name of the workload, such as lin-kv.")
    private String workload = "";

    @Parameters(
            index = "1..*",
            paramLabel = "OPTION",
            description =
                    "Options of the harness, such as --time-limit SECONDS, --rate N, --node-count N and --nemesis FAULTS.")
    private List<String> harnessOptions = new ArrayList<>();

    @Option(
            names = "--builtin",
            description = "Use DSFM's own harness, which needs no download and no gnuplot, and also kills nodes.")
    private boolean isBuiltin;

    @Option(
            names = "--jar",
            paramLabel = "FILE",
            description = "The application (default: DSFM_CLASSPATH, or else the jar in target/ or build/libs/).")
    private @Nullable Path jar;

    @Option(names = "--application", paramLabel = "NAME", description = "The application, if the jar has several.")
    private String application = "";

    @Option(
            names = "--variants",
            split = ",",
            paramLabel = "NAME",
            description = "The variants that every node runs (default: all).")
    private List<String> variants = List.of();

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "The MaelstromMapping, if the project has several for the workload.")
    private String mappingClass = "";

    @Option(
            names = "--test-classpath",
            paramLabel = "PATH",
            description =
                    "The mapping's classes and libraries (default: the tests of the jar's Maven or Gradle build).")
    private String testClassPath = "";

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where to store the results (default: dsfm-maelstrom in target/ or build/).")
    private @Nullable Path directory;

    @Override
    public Integer call() throws Exception {
        if (workload.startsWith("-")) {
            throw usageError("found '" + workload + "' instead of the workload, which precedes the harness's options");
        }
        Path script = HarnessProcess.script();
        Project project = Project.find(jar, testClassPath, this::printWarning);
        project.warnings().forEach(this::printWarning);
        Build build = Build.load(project.classPath()).select(application, variants);
        build.requireOneVersion();
        Mapping mapping = Mapping.find(project, workload, mappingClass);
        Path results = createDirectory();

        printError("testing " + build.first().application() + " (" + String.join(", ", build.names()) + ") with "
                + mapping.className());
        Map<String, String> environment = Map.of(
                "DSFM_PROJECT_CLASSPATH", Project.join(project.classPath()),
                "DSFM_PROJECT_APPLICATION", build.first().application(),
                "DSFM_PROJECT_VARIANTS", String.join(",", build.names()),
                "DSFM_PROJECT_MAPPING", mapping.className(),
                "DSFM_PROJECT_MAPPING_CLASSPATH", Project.join(mapping.classPath()),
                "DSFM_PROJECT_COMMAND", ownCommand());
        List<String> arguments = HarnessArguments.of(isBuiltin, workload, harnessOptions);
        return HarnessProcess.run(script, arguments, environment, results).code();
    }

    private Path createDirectory() throws CommandException {
        Path chosen = directory == null ? defaultDirectory() : directory;
        try {
            return Files.createDirectories(chosen).toAbsolutePath();
        } catch (IOException e) {
            throw CommandException.usage(
                    "cannot create '" + chosen + "' (" + e + "); set --directory to a writable directory", e);
        }
    }

    private static Path defaultDirectory() {
        return Stream.of(Path.of("target"), Path.of("build"))
                .filter(Files::isDirectory)
                .findFirst()
                .orElse(Path.of(""))
                .resolve(DIRECTORY_NAME);
    }

    /** Returns this command line without the words that the harness adds when it prints how to repeat a test. */
    private String ownCommand() {
        String launcher =
                Files.isExecutable(Path.of("dsfm")) && Files.isRegularFile(Path.of("dsfm")) ? "./dsfm" : "dsfm";
        List<String> words = new ArrayList<>(List.of(launcher, "maelstrom"));
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (option.arity().max() > 0) {
                option.originalStringValues().forEach(value -> words.addAll(List.of(option.longestName(), value)));
            }
        }
        return ShellWords.join(words);
    }

    private void printWarning(String warning) {
        printError("warning: " + warning);
    }
}
