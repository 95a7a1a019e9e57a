package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class BuiltInCommandsTest {

    @Test
    void eachCommandIsFoundByItsNameAloneAndSaysTheSameOfItself() {
        Map<String, CommandLine> all = program().getSubcommands();

        assertThat(all).containsKeys("node", "new", "help");
        all.forEach((name, command) -> {
            assertThat(command.getCommandName()).isEqualTo(name);
            assertThat(program(name).getSubcommands().get(name).getUsageMessage())
                    .isEqualTo(command.getUsageMessage());
        });
        assertThat(program("status").getSubcommands()).hasSize(1);
    }

    @Test
    void theHelpBeginsWithTheFirstStepsAndGivesEveryCommandATask() {
        String help = program().getUsageMessage(CommandLine.Help.Ansi.OFF);
        String others = help.substring(help.indexOf("Other commands:"), help.indexOf("Exit codes:"));

        assertThat(help).containsSubsequence("Get started:", "\n  new ", "Run a group:", "\n  node ");
        assertThat(others.lines().filter(line -> line.matches("  \\S.*")))
                .singleElement()
                .asString()
                .contains("generate-completion");
    }

    @Test
    void onlyPlainFormsOfTheNodeCommandBypassTheParser() {
        assertThat(PlainNodeCommand.parse(List.of("node", "-c", "a.yaml", "--no-warm-up", "--config=/b c.yaml")))
                .contains(new PlainNodeCommand(List.of(Path.of("a.yaml"), Path.of("/b c.yaml")), false));
        assertThat(List.of(
                        "",
                        "node",
                        "status -c a",
                        "node -c",
                        "node --config=",
                        "node -c --help",
                        "node -c @a",
                        "node -c ~/a",
                        "node -c a b",
                        "node -c a -v",
                        "node -c a --join",
                        "node -c a --no-warm-up --no-warm-up"))
                .allMatch(line ->
                        PlainNodeCommand.parse(List.of(line.split(" ", -1))).isEmpty());
    }

    @Test
    void everyCommandThatReadsAConfigurationTakesOverrides() {
        program().getSubcommands().values().forEach(BuiltInCommandsTest::requireOverrides);
    }

    private static void requireOverrides(CommandLine command) {
        if (command.getCommandSpec().findOption("--config") != null) {
            assertThat(command.getCommandSpec().findOption("--set"))
                    .as(command.getCommandName())
                    .isNotNull();
        }
        command.getSubcommands().values().forEach(BuiltInCommandsTest::requireOverrides);
    }

    private static CommandLine program(String... arguments) {
        return Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), arguments);
    }
}
