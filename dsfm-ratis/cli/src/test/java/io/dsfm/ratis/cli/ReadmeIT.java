package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.Tutorial.Command;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The READMEs of DSFM and of the matching engine: their listings are real code, and their commands work when they are pasted. */
final class ReadmeIT {

    private static final Path README = Path.of("../../README.md");
    private static final Path ENGINE_README = Path.of("../../sample-matching-engine/README.md");
    private static final Path SPI =
            Path.of("../../dsfm-statemachine-api/src/main/java/io/dsfm/statemachine/StateMachine.java");

    private static final Pattern LISTING = Pattern.compile("(?ms)^```java\\n(.*?)^```$");
    /** An indented line, whose comment is the reply that it prints. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {4}(\\S.*?)(?: +# (.*))?$");

    @TempDir
    private Path directory;

    @Test
    void firstListingIsEveryMethodThatAStateMachineMustImplement() throws IOException {
        List<String> required = Files.readAllLines(SPI).stream()
                .filter(line -> line.matches(" {4}\\w.*\\).*;"))
                .map(String::strip)
                .toList();

        assertThat(listings().get(0).lines()).containsExactlyElementsOf(required);
    }

    @Test
    void secondListingIsTheLedgersCode() throws IOException {
        String ledger = new SampleFolder(Sample.LEDGER, "ledger", Sample.LEDGER.packageName(), "")
                .files()
                .get("src/main/java/com/example/ledger/Ledger.java");

        assertThat(ledger).contains(listings().get(1).indent(4).split(" +\\.\\.\\.\n", -1));
    }

    @Test
    @Timeout(960)
    void theCounterIsBuiltAndSurvivesTheLossOfANode() throws Exception {
        List<Command> commands = new ArrayList<>(commands("Implement"));
        commands.addAll(commands("Deploy"));
        assertThat(commands).anyMatch(command -> command.line().contains("kill -9"));

        try (Terminal terminal = new Terminal(directory)) {
            terminal.run(commands);
        }
    }

    @Test
    @Timeout(960)
    @Tag("extended")
    void theEngineIsBuiltAndTradesAndCancels() throws Exception {
        List<Command> commands = COMMAND.matcher(Tutorial.section(ENGINE_README, "Run it"))
                .results()
                .map(line -> line.group(2) == null
                        ? command(line.group(1), null)
                        : new Command(line.group(1), List.of("..." + line.group(2) + "...")))
                .toList();
        assertThat(commands).anyMatch(command -> command.line().endsWith("cancel 17"));

        try (Terminal terminal = Terminal.withMaven(directory)) {
            terminal.run(commands);
        }
    }

    private static List<String> listings() throws IOException {
        return LISTING.matcher(Files.readString(README))
                .results()
                .map(listing -> listing.group(1))
                .toList();
    }

    private static List<Command> commands(String heading) throws IOException {
        String text = LISTING.matcher(Tutorial.section(README, heading)).replaceAll("");
        return COMMAND.matcher(text)
                .results()
                .map(line -> command(line.group(1), line.group(2)))
                .toList();
    }

    private static Command command(String line, String reply) {
        if (reply == null) {
            return new Command(line + " && echo", List.of("...")); // any output, or none
        }
        return new Command(line, List.of("...\t" + reply + "\t..."));
    }
}
