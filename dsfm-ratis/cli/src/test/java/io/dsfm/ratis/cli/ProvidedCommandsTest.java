package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

final class ProvidedCommandsTest {

    public static class Working implements CommandProvider {
        @Override
        public Object command() {
            return CommandSpec.create().name("working");
        }
    }

    public static final class FailsToStart extends Working {
        public FailsToStart() {
            throw new IllegalStateException("no licence");
        }
    }

    public static final class LacksALibrary implements CommandProvider {
        @Override
        public Object command() {
            throw new NoClassDefFoundError("com/example/Library");
        }
    }

    public static final class NotACommand implements CommandProvider {
        @Override
        public Object command() {
            return "text";
        }
    }

    public static final class Clashing implements CommandProvider {
        @Override
        public Object command() {
            return CommandSpec.create()
                    .name("clashing")
                    .addOption(OptionSpec.builder("-v").build());
        }
    }

    @Test
    void aProviderThatFailsLosesOnlyItsOwnCommand(@TempDir Path classes) throws IOException {
        Files.writeString(classes.resolve("Damaged.class"), "not a class");
        Files.write(
                Files.createDirectories(classes.resolve("META-INF/services")).resolve(CommandProvider.class.getName()),
                List.of(
                        "com.example.Missing",
                        "Damaged",
                        FailsToStart.class.getName(),
                        LacksALibrary.class.getName(),
                        NotACommand.class.getName(),
                        Clashing.class.getName(),
                        Working.class.getName()));
        StringWriter err = new StringWriter();
        CommandLine program =
                new CommandLine(new Dsfm(Map.of(), InputStream.nullInputStream())).setErr(new PrintWriter(err));

        ProvidedCommands.addTo(program, new ApplicationClassPath(classes.toString()));

        assertThat(program.getSubcommands()).containsKey("working").doesNotContainKey("clashing");
        assertThat(err.toString())
                .hasLineCount(6)
                .contains(
                        "com.example.Missing",
                        "Damaged",
                        "no licence",
                        "com/example/Library",
                        "NotACommand",
                        "Clashing");
    }
}
