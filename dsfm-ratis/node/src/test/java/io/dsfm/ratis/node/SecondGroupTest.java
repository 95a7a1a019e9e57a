package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.Bootstrap;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.support.disk.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two groups under one name. */
@Tag("slow")
@Timeout(120)
final class SecondGroupTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void aNodeThatStartedAGroupAloneServesNoOldClientAndStopsWhenItsGroupReturns() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("one")).get(30, TimeUnit.SECONDS);
            group.digestsAt(1);
            String established = awaitId(group, "n2");
            assertThat(client.query(new byte[0])).succeedsWithin(TestGroup.TIMEOUT);
            NODES.forEach(group::stop);
            FileTree.delete(directory.resolve("n1"));
            NodeConfig alone =
                    group.config("n1").withMembers(List.of(group.config("n1").self()));
            DsfmNode second = group.start("n1", alone);
            assertThat(awaitId(group, "n1")).isNotEqualTo(established);

            eventually("the client names the other group", () -> {
                Throwable failure = client.query(new byte[0], Duration.ofSeconds(2))
                        .handle((answer, thrown) -> thrown)
                        .join();
                assertThat(failure).as("the second group must not answer").isNotNull();
                return failure.toString().contains("another group of this name");
            });
            List<HostPort> first = List.of(alone.self().clientAddress());
            try (GroupClient pinned = GroupClient.connect(
                            ClientOptions.builder(first).groupId(established).build());
                    ResultStream stream = ResultStream.open(
                            StreamOptions.builder(first).groupId(established).build())) {
                assertThat(pinned.submit(input("two")))
                        .failsWithin(TestGroup.TIMEOUT)
                        .withThrowableThat()
                        .withMessageContaining("accepted: " + established);
                assertThatThrownBy(stream::take)
                        .isInstanceOf(StreamEndedException.class)
                        .hasMessageContaining(established);
            }

            group.startAllOf("n2", "n3");

            assertThatThrownBy(second::awaitTermination).hasMessageContaining("started a second group");
            assertThat(group.status("n1").getReady()).isFalse();
            assertThat(client.submit(input("three")).get(30, TimeUnit.SECONDS).sequence())
                    .isEqualTo(2);
            group.stop("n1");
            assertThatThrownBy(() -> group.start("n1", alone))
                    .isInstanceOf(DamagedDataException.class)
                    .hasMessageContaining(established);
        }
    }

    @Test
    void aStaleDiskFromAnEarlierGroupStopsNobodyAndServesNothing() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            awaitId(group, "n3");
            NODES.forEach(group::stop);
            for (String node : NODES) {
                Files.move(directory.resolve(node), directory.resolve("earlier-" + node));
            }
            group.start();
            NODES.forEach(node ->
                    eventually(node + " is ready", () -> group.status(node).getReady()));
            group.stop("n3");
            FileTree.delete(directory.resolve("n3"));
            Files.move(directory.resolve("earlier-n3"), directory.resolve("n3"));

            group.start("n3");

            NODES.forEach(node -> eventually(
                    node + " has heard the other group's claim",
                    () -> !group.node(node)
                            .parts()
                            .group()
                            .peers()
                            .rivals
                            .warnings()
                            .isEmpty()));
            eventually(
                    "n3 refuses",
                    () -> group.node("n3").parts().group().peers().rivals.refusal() != null);
            try (GroupClient client = group.clientOf("n3");
                    ResultStream stream = ResultStream.open(StreamOptions.builder(
                                    List.of(group.config("n3").self().clientAddress()))
                            .from(1)
                            .build())) {
                assertThat(client.submit(input("one")).get(30, TimeUnit.SECONDS).sequence())
                        .isEqualTo(1);
                assertThat(stream.take().sequence()).isEqualTo(1);
            }
        }
    }

    /** Otherwise the rest of a new group waits for the one node that knows that they have lost nothing. */
    @Test
    void everyFounderCanVouchForTheOthers() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                .configure(config -> config.with(Bootstrap.NEVER))
                .start()) {
            eventually("n1 has bootstrapped the group", () -> {
                group.node("n1").parts().group().join().permitBootstrap();
                return group.node("n1").parts().group().join().isParticipating();
            });

            for (String node : NODES) {
                eventually(
                        node + " knows all founders",
                        () -> group.node(node).parts().group().join().founders().size() == NODES.size());
            }
        }
    }

    /** Raft would let it elect itself, since it needs no other vote. */
    @Test
    void aLoneEmptyNodeThatMustNotBootstrapNeverLeadsAndRejoinsOnceItsFileIsCorrected() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("one")).get(30, TimeUnit.SECONDS);
            group.stop("n1");
            FileTree.delete(directory.resolve("n1"));
            group.start(
                    "n1",
                    group.config("n1")
                            .withMembers(List.of(group.config("n1").self()))
                            .with(Bootstrap.NEVER));

            long waitedMillis = 2 * group.config("n1").timeouts().electionMax().toMillis();
            eventually(
                    "its election timeout has passed", () -> group.status("n1").getUptimeMillis() > waitedMillis);
            assertThat(group.status("n1").getTerm()).isZero();
            eventually(
                    "it says why",
                    () -> group.status("n1").getWarningsList().toString().contains("has data of that group"));

            group.stop("n1");
            group.start("n1");
            assertThat(group.digestsAt(1)).hasSize(3);
        }
    }

    private static String awaitId(TestGroup group, String node) {
        eventually(
                node + " has a group id",
                () -> !group.status(node).getGroupIdentity().isEmpty());
        return group.status(node).getGroupIdentity();
    }
}
