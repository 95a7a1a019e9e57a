package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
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
