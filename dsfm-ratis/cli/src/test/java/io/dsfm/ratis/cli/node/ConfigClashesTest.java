package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that cannot run in one process are refused before anything is created or bound. */
final class ConfigClashesTest {

    @TempDir
    private Path folder;

    @Test
    void refusesTwoNodesOfOneGroup() throws IOException {
        assertThat(refusal(file("a", "a", 7001, "")))
                .contains("second.yaml: group: found 'a', as in ", "first.yaml", "one node of each group");
    }

    @Test
    void refusesADirectoryInsideAnother() throws IOException {
        assertThat(refusal(file("b", "a/b", 7011, ""))).contains("second.yaml: data-directory: ", "first.yaml uses");
    }

    @Test
    void refusesAPortThatAnotherNodeBindsOnAllInterfaces() throws IOException {
        assertThat(refusal(file("b", "b", 7002, "listen: 0.0.0.0")))
                .contains("raft-address: listens at 0.0.0.0:7002, as does client-address in ")
                .hasLineCount(1);
    }

    @Test
    void appliesOverridesToEveryFile() throws IOException {
        String second = file("b", "b", 7011, "");

        assertThat(refusal(second, "--set", "data-directory=" + folder.resolve("a")))
                .contains("data-directory: ", "--set applies to every file");
        assertThat(refusal(second.replace("n1", "n2"), "--node", "n1")).contains("n1", "n2");
    }

    private static String file(String group, String directory, int port, String more) {
        return """
                group: %s
                node: n1
                data-directory: %s
                application: none
                variants: [plain]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}]
                %s
                """.formatted(group, directory, port, port + 1, more);
    }

    private String refusal(String second, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("node"));
        arguments.add("--config=" + Files.writeString(folder.resolve("first.yaml"), file("a", "a", 7001, "")));
        arguments.add("--config=" + Files.writeString(folder.resolve("second.yaml"), second));
        arguments.addAll(List.of(options));
        CommandRun run = CommandRun.of(arguments.toArray(String[]::new));

        assertThat(run.exitCode()).as(run.err()).isEqualTo(2);
        assertThat(folder.resolve("a")).doesNotExist();
        return run.err();
    }
}
