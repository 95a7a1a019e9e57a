package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionTried;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A build that also executes the active version is activated without converting the state. */
@Tag("slow")
@Timeout(180)
final class ActivateWithoutConversionTest extends VersionedGroup {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private InstanceProfile next(String rules) {
        return PRESENT.from(LedgerRelease.make(directory.resolve("ledger-2.jar"), 2, rules));
    }

    private static void restart(TestGroup group, String node, InstanceProfile instance) throws Exception {
        group.stop(node);
        group.configure(config -> config.withInstances(List.of(instance))).start(node);
    }

    private static void assertAgreementAt(TestGroup group, long sequence) throws Exception {
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).hasSize(3).containsOnly(digests.get(0));
    }

    @Test
    void runsBesideTheOldBuildUntilTheActivationAndCanGoBack() throws Exception {
        InstanceProfile next = next("both back");
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            restart(group, "n1", next);
            assertThat(pay(client, 10)).noneMatch(VersionedGroup::hasFee);
            assertAgreementAt(group, 20);

            ask(group, "n1", NodeClient::snapshot);
            restart(group, "n1", PRESENT);
            assertAgreementAt(group, 20);

            for (String node : NODES) {
                restart(group, node, node.equals("n3") ? next.in(ProcessOptions.of("-Xmx64m")) : next);
            }
            assertAgreementAt(group, 20);
            assertThat(ask(group, "n1", node -> node.tryVersion(2)).getMethod())
                    .isEqualTo(SwitchMethod.SWITCH_METHOD_IN_PLACE);
            long process = group.status("n3").getInstances(0).getProcessId();
            assertThat(activate(group, 2).getConversionNanos()).isZero();
            assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);
            assertAgreementAt(group, 30);
            assertThat(group.status("n3").getInstances(0).getProcessId()).isEqualTo(process);

            ask(group, "n1", NodeClient::snapshot);
            assertThatThrownBy(() -> restart(group, "n1", PRESENT))
                    .hasMessageContaining("the group has activated version 2");
            group.configure(config -> config.withInstances(List.of(next))).start("n1");
            assertAgreementAt(group, 30);

            activate(group, 1);
            assertThat(pay(client, 10)).noneMatch(VersionedGroup::hasFee);
            assertAgreementAt(group, 40);
            ask(group, "n1", NodeClient::snapshot);
            restart(group, "n1", PRESENT);
            assertAgreementAt(group, 40);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShadowTakesOverAsAStandby(boolean isOutOfProcess) throws Exception {
        if (isOutOfProcess) {
            present = List.of(PRESENT.from(LedgerRelease.make(directory.resolve("ledger-1.jar"), ""))
                    .in(ProcessOptions.of("-Xmx64m")));
        }
        try (TestGroup group = group(1, "both").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            ask(group, "n1", NodeClient::snapshot);
            pay(client, 10);
            long snapshotIndex = group.status("n1").getSnapshotIndex();

            VersionTried tried = ask(group, "n1", node -> node.tryVersion(2, true));
            assertThat(tried.getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_STANDBY);
            assertThat(group.status("n1").getInstances(0).getSpecificationVersion())
                    .isEqualTo(1);
            assertThat(pay(client, 2_000)).noneMatch(VersionedGroup::hasFee);

            assertThat(activate(group, 2).getConversionNanos()).isZero();
            assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);
            assertThat(count(pay(client, 1).get(0))).isEqualTo(2_031);
            assertThat(group.status("n1").getSnapshotIndex()).isEqualTo(snapshotIndex);
            assertThat(ask(group, "n1", node -> node.tryVersion(1)).getProblem())
                    .contains("canDowngradeTo");

            group.stop("n1");
            group.start("n1"); // the same configuration, with the activation still in the log
            assertThat(pay(client, 1)).allMatch(result -> hasFee(result) && count(result) == 2_032);
        }
    }

    @Test
    void theTrialFindsABuildThatDoesNotReproduceTheActiveVersion() throws Exception {
        try (TestGroup group = group(1, "both wrong").start();
                GroupClient client = group.client()) {
            client.submit(input("odd")).get(30, TimeUnit.SECONDS);
            TestGroup.eventually("a checkpoint exposes the difference", () -> {
                try {
                    pay(client, 1);
                    return ask(group, "n1", node -> node.tryVersion(2))
                            .getProblem()
                            .contains("does not reproduce the results of version 1");
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    /** No checkpoint follows the last input, so only the comparison at the activation entry can catch this. */
    @Test
    void aStandbyThatHasDivergedIsNotUsed() throws Exception {
        try (TestGroup group = group(1, "both wrong").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            assertThat(ask(group, "n1", node -> node.tryVersion(2, true)).getProblem())
                    .isEmpty();
            client.submit(input("odd")).get(30, TimeUnit.SECONDS);

            assertThat(activate(group, 2).getConversionNanos()).isPositive();

            assertThat(count(pay(client, 1).get(0))).isEqualTo(12);
        }
    }

    @Test
    void aTrialConversionIsTimedWithoutASnapshot() throws Exception {
        try (TestGroup group = group(1, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);

            VersionTried tried = ask(group, "n1", node -> node.tryVersion(2));

            assertThat(tried.getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_CONVERSION);
            assertThat(tried.getPauseNanos()).isPositive();
            assertThat(group.status("n1").getSnapshotIndex()).isNegative();
        }
    }
}
