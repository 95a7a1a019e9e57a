package io.dsfm.ratis.cli.data;

import static io.dsfm.ratis.cli.ShardNodes.requireExit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm replay --compare} with the jars of two versions. */
@Tag("slow")
@Timeout(300)
final class ReplayVersionsTest {

    @TempDir
    private Path folder;

    /** One test, because compiling the jars and starting the node take seconds. */
    @Test
    void theBaselineIsTheVersionAtTheStartAndMustReproduceTheResults() throws Exception {
        Path one = LedgerRelease.make(folder.resolve("one.jar"), "");
        Path wrong = LedgerRelease.make(folder.resolve("wrong.jar"), "wrong");
        Path throwing = LedgerRelease.make(folder.resolve("throwing.jar"), "throws");
        Path two = LedgerRelease.make(folder.resolve("two.jar"), 2, "");
        List<Integer> ports = FreePorts.find(2);
        String address = "127.0.0.1:" + ports.get(1);
        Path config = Files.writeString(folder.resolve("n1.yaml"), """
                group: g
                node: n1
                data-directory: data
                application: ledger
                variants: [{variant: plain, jar: one.jar}]
                deploy: on
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(ports.get(0), address));

        DsfmNode node = DsfmNode.start(NodeConfigReader.read(config), new StateMachineCatalog(List.of()));
        ClientOptions options =
                ClientOptions.builder(address).deadline(Duration.ofMinutes(2)).build();
        try (node;
                GroupClient client = GroupClient.connect(options)) {
            client.submit("throw".getBytes(UTF_8)).get();
            client.submit("odd".getBytes(UTF_8)).get();
            CommandRun run;
            do { // until an entry carries a checkpoint of that result
                client.submit("pay".getBytes(UTF_8)).get();
                run = compare(wrong, two);
            } while (!run.err().contains("does not reproduce the group's results"));
            requireExit(5, run);

            requireExit(
                    0,
                    CommandRun.of(
                            "deploy",
                            two.toString(),
                            "--no-shadow",
                            "--activate",
                            "--config=" + config,
                            "--deadline=2m"));
            client.submit("pay".getBytes(UTF_8)).get();
            requireExit(0, CommandRun.of("snapshot", "--config=" + config, "--deadline=2m"));
        }

        String title = two + ", version 2, compared with " + one + ", version 1";
        assertThat(requireExit(0, compare(one, two)).out()).contains(title, "intended, ");
        assertThat(requireExit(0, compare(two, one)).out()).contains(title, "intended, ");
        assertThat(requireExit(5, compare(wrong, two)).err()).contains(wrong + " does not reproduce");
        assertThat(requireExit(5, compare(throwing, two)).err()).contains("injected");

        // Two builds of one version are compared where that version was active.
        requireExit(5, compare(wrong, one));
        assertThat(requireExit(0, compare(one, one)).err()).contains("not compared", "inputs=1");
        CommandRun early =
                CommandRun.of("replay", "--config=" + config, "--compare", two + "," + two, "--from=first", "--to=1");
        assertThat(requireExit(1, early).err()).contains("nothing was compared");

        // Without stored jars, a variant's name stands for its configured jar.
        Files.writeString(config, Files.readString(config).replace("deploy: on", "deploy: off"));
        requireExit(0, CommandRun.of("replay", "--config=" + config, "--compare", "plain," + two, "--from=first"));
    }

    private CommandRun compare(Path first, Path second) {
        return CommandRun.of(
                "replay", folder.resolve("data").toString(), "--compare", first + "," + second, "--from=first");
    }
}
