package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.proto.InstanceStatus;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds from jars of their own are full instances of a node. */
@Tag("slow")
@Timeout(120)
final class JarInstanceTest {

    private static final ProcessOptions SMALL = ProcessOptions.of("-XX:TieredStopAtLevel=1", "-Xmx64m");
    private static final InstanceProfile PRESENT = InstanceProfile.of("plain");

    @TempDir
    private Path directory;

    @Test
    void twoReleasesWorkTogetherInTheNodeAndInAProcess() throws Exception {
        Path jar = LedgerRelease.make(directory.resolve("ledger-1.5.jar"), "");
        List<InstanceProfile> instances = List.of(
                PRESENT, PRESENT.from(jar), PRESENT.from(jar).named("next").in(SMALL));
        try (TestGroup group = new TestGroup(directory, "plain")
                        .configure(config -> config.withInstances(instances))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "odd", 500);

            assertThat(group.digestsAt(500))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(500).get(0));
            assertThat(group.status("n1").getInstancesList())
                    .extracting(InstanceStatus::getName)
                    .containsExactly("plain", "plain@ledger-1.5", "plain@next");
        }
    }

    @Test
    void aMistakeThatOnlyTheNewReleaseMakesIsOutvoted() throws Exception {
        Path jar = LedgerRelease.make(directory.resolve("ledger-1.5.jar"), "wrong");
        List<InstanceProfile> instances =
                List.of(PRESENT.from(jar).named("next"), PRESENT, InstanceProfile.of("other"));
        try (TestGroup group = new TestGroup(directory, "plain")
                        .with(new Arbitration("agree:2", Dispute.HALT, TestGroup.TIMEOUT))
                        .configure(config -> config.withInstances(instances))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "even", 10);

            assertThat(submit(client, "odd", 1)).isEqualTo(11);

            eventually(
                    "it is quarantined",
                    () -> group.status("n1").getInstances(0).getQuarantines() == 1);
            assertThat(group.status("n1").getLastDivergence()).contains("plain@next");
            assertThat(submit(client, "even", 10)).isEqualTo(21);
        }
    }

    @Test
    void aNodeDoesNotStartWithoutTheJar() {
        Path jar = directory.resolve("ledger-1.5.jar");
        try (TestGroup group = new TestGroup(directory, "plain")
                .configure(config -> config.withInstances(List.of(PRESENT, PRESENT.from(jar))))) {
            assertThatThrownBy(group::start)
                    .hasMessageContaining("variants[1].jar: not a jar: file=" + jar)
                    .hasMessageContaining("accepted: a jar with variant 'plain' of 'ledger'");
        }
    }

    /** Gives the count in the last answer. */
    private static long submit(GroupClient client, String text, int times) throws Exception {
        long count = 0;
        for (int i = 0; i < times; i++) {
            byte[] reply = client.submit(input(text)).get(30, TimeUnit.SECONDS).reply();
            count = ByteBuffer.wrap(reply).getLong();
        }
        return count;
    }
}
