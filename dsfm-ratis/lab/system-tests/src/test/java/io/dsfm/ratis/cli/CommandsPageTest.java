package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command reference has every visible command, option and exit code, and no others. The test is in this module because
 * it needs {@code demo} and {@code bench} on the class path.
 */
final class CommandsPageTest {

    private static final Path PAGE = Path.of("../../../docs/reference/commands.md");
    private static final Pattern SECTION = Pattern.compile("(?ms)^#+ ([^\\n]+)$(.*?)(?=^#|\\z)");
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]+");
    private static final Pattern EXIT_CODE = Pattern.compile("(?m)(?<=^\\| )[0-9][0-9+N]*");
    /** The introduction documents these for all commands. */
    private static final Set<String> COMMON = Set.of("--help", "--version", "--verbose");
    /** Still accepted, and listed in public-api.md instead. */
    private static final Set<String> DEPRECATED = Set.of("--no-rehearsal");

    private final CommandLine dsfm = Dsfm.commandLine(Map.of(), InputStream.nullInputStream());

    @Test
    void hasEveryCommandWithItsOptionsAndNoOther() throws IOException {
        Map<String, String> sections = sections();
        Map<String, Set<String>> documented = new TreeMap<>();
        sections.forEach((heading, text) -> {
            if (heading.startsWith("dsfm ")) {
                String shared = (text.contains("*Connects") ? sections.get("Connection options") : "")
                        + (text.contains("text.*") ? sections.get("Text options") : "");
                documented.put(heading, matches(OPTION, text + shared));
            }
        });
        Map<String, Set<String>> actual = new TreeMap<>();
        dsfm.getSubcommands().forEach((name, command) -> {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                actual.put("dsfm " + name, options(command));
            }
        });

        assertThat(actual).containsKeys("dsfm node", "dsfm demo", "dsfm bench");
        assertThat(documented).containsExactlyInAnyOrderEntriesOf(actual);
    }

    @Test
    void hasEverySubcommandOfMember() throws IOException {
        String section = sections().get("dsfm member");

        assertThat(dsfm.getSubcommands().get("member").getSubcommands().keySet())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(section).contains("| `" + name));
    }

    @Test
    void hasEveryExitCodeAndNoOther() throws IOException {
        assertThat(matches(EXIT_CODE, sections().get("Exit codes")))
                .containsExactlyInAnyOrderElementsOf(
                        dsfm.getCommandSpec().usageMessage().exitCodeList().keySet().stream()
                                .map(String::strip)
                                .toList());
    }

    /** The text under each heading. */
    private static Map<String, String> sections() throws IOException {
        return SECTION.matcher(Files.readString(PAGE))
                .results()
                .collect(Collectors.toMap(section -> section.group(1), section -> section.group(2)));
    }

    private static Set<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The long options of a command and its subcommands. */
    private static Set<String> options(CommandLine command) {
        Set<String> names = new TreeSet<>();
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                names.addAll(matches(OPTION, String.join(" ", option.names())));
            }
        }
        command.getSubcommands().values().forEach(subcommand -> names.addAll(options(subcommand)));
        names.removeAll(COMMON);
        names.removeAll(DEPRECATED);
        return names;
    }
}
