package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs one section of a guide. A listing that follows "`NAME`:" is saved as that file, and the commands of the console
 * blocks must print what the page shows. In their output, "..." stands for any lines and a sequence for any number. If
 * the output ends with "^C", the command is stopped once it has printed the rest.
 */
record GuideSection(String text) {

    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final Pattern FILE = Pattern.compile("(?s)`([\\w.]+)`:\n\n```\\w+\n(.*?)```");
    private static final Pattern CONSOLE = Pattern.compile("(?s)```console\n(.*?)```");
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ ((?:.*\\\\\n)*.*)\n((?:(?!\\$ ).*\n)*)");
    private static final String INTERRUPT = "^C\n";

    /** Reads the section with this heading, and applies {@code change} to it. */
    static GuideSection of(Path page, String heading, UnaryOperator<String> change) throws IOException {
        Matcher section = Pattern.compile("(?s)\n## " + Pattern.quote(heading) + "\n(.*?)(\n## |$)")
                .matcher(Files.readString(page));
        assertThat(section.find()).as("%s has the section %s", page, heading).isTrue();
        return new GuideSection(change.apply(section.group(1)));
    }

    void run(Workspace workspace) throws IOException, InterruptedException {
        for (MatchResult file : FILE.matcher(text).results().toList()) {
            workspace.write(file.group(1), file.group(2));
        }
        List<MatchResult> commands = CONSOLE.matcher(text)
                .results()
                .flatMap(block -> COMMAND.matcher(block.group(1)).results())
                .toList();
        assertThat(commands).isNotEmpty();
        for (MatchResult command : commands) {
            run(workspace, command.group(1), command.group(2));
        }
    }

    private static void run(Workspace workspace, String command, String shown)
            throws IOException, InterruptedException {
        boolean isEndless = shown.endsWith(INTERRUPT);
        Pattern expected = pattern(shown.replace(INTERRUPT, "...\n"));
        try (Program program = workspace.start(Map.of("DSFM_HOME", HOME.toString()), "bash", "-c", command)) {
            long startNanos = System.nanoTime();
            while (!program.process().waitFor(50, TimeUnit.MILLISECONDS)
                    && !(isEndless && expected.matcher(output(program)).matches())) {
                assertThat(System.nanoTime() - startNanos)
                        .as("%s hangs after printing: %s", command, program.output())
                        .isLessThan(TimeUnit.MINUTES.toNanos(3));
            }
            assertThat(output(program)).as(command).matches(expected);
        }
    }

    private static Pattern pattern(String shown) {
        return Pattern.compile(shown.lines()
                .map(line -> line.equals("...")
                        ? "(?:.*\n)*"
                        : Pattern.quote(line).replaceAll("(sequence:? )\\d+", "$1\\\\E\\\\d+\\\\Q") + "\n")
                .collect(Collectors.joining()));
    }

    private static String output(Program program) throws IOException {
        return program.output().lines().map(line -> line + "\n").collect(Collectors.joining());
    }
}
