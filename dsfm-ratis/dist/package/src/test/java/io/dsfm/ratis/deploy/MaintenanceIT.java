package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps to restore and recover on Kubernetes, with the real Helm, kubectl and control plane. */
@Tag("extended")
final class MaintenanceIT {

    private static final Path PAGE = Image.DOCKER.resolveSibling("docs/operating/deployment.md");
    private static final List<String> PODS = List.of("dsfm-0", "dsfm-1", "dsfm-2");

    @TempDir
    private Path folder;

    private Image image;
    private Host operator;
    private Kubelet kubelet;

    @Test
    void aGroupKeepsItsStateThroughAForcedRecoveryAndTheLossOfItsQuorum() throws Exception {
        Network.require("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
        image = Image.build(folder).withClassArchive();
        try (Network network = new Network(folder, image.environment())) {
            ControlPlane api = new ControlPlane(network, folder.resolve("control"));
            operator = network.container(
                    "operator",
                    network.newAddress(),
                    Map.of(),
                    Map.of("KUBECONFIG", api.admin().toString()));
            try (Kubelet started = new Kubelet(network, api, image.bin())) {
                kubelet = started;
                install();
                assertThat(add("dsfm-0", 5)).contains("value 5");
                follow("kubectl exec dsfm-0 -- dsfm backup");
                shell("dsfm verify ledger.backup");

                forceRecovery();
                assertThat(add("dsfm-2", 2)).contains("value 7");

                recoverFromQuorumLoss();
                restore();
                assertThat(add("restored-1", 1)).contains("value 8");
                assertThat(kubelet.stops()).allMatch(stop -> stop.endsWith("exit=0"));
            }
        }
    }

    private void install() throws Exception {
        List<String> command =
                new ArrayList<>(List.of("helm", "install", "dsfm", image.chart().toString()));
        command.addAll(Image.values());
        command.add("--set=config.release=covered,stopWaitSeconds=1");
        operator.output(command.toArray(String[]::new));
        shell("docker/chart/rollout dsfm");
    }

    private void forceRecovery() throws Exception {
        kubelet.crash("dsfm-0");
        kubelet.crash("dsfm-1");
        kubelet.loseVolume("dsfm-2");

        stopTheNodes();
        assertThat(follow("for pod in dsfm-0 dsfm-1"))
                .contains("dsfm-0 will vote without waiting", "dsfm-1 will vote without waiting");
        follow("helm upgrade dsfm docker/chart --reuse-values --set maintenance=false");
    }

    private void recoverFromQuorumLoss() throws Exception {
        shell("kubectl exec dsfm-0 -- dsfm safe-to-stop dsfm-1 --deadline 2m"); // until the survivor has caught up
        kubelet.loseVolume("dsfm-1");
        kubelet.loseVolume("dsfm-2");

        stopTheNodes();
        assertThat(follow("kubectl exec dsfm-0 -- dsfm recover --config /etc/dsfm/node.yaml\n"))
                .contains("May be lost");
        assertThat(follow("kubectl exec dsfm-0 -- dsfm recover --config /etc/dsfm/node.yaml --accept-loss"))
                .contains("holds the data of dsfm-0");
    }

    private void stopTheNodes() throws Exception {
        follow("helm upgrade dsfm docker/chart --reuse-values --set maintenance=true");
        PODS.forEach(kubelet::repair);
        for (String pod : PODS) {
            kubelet.awaitContainer(pod, "maintenance");
        }
    }

    private void restore() throws Exception {
        follow("helm get values dsfm");
        for (int i = 0; i < PODS.size(); i++) {
            kubelet.awaitContainer("restored-" + i, "maintenance");
        }
        assertThat(follow("for pod in restored-0").lines())
                .filteredOn(line -> line.contains("has the state of group counter"))
                .hasSize(PODS.size());
        follow("helm upgrade restored");
    }

    private String add(String pod, int number) throws Exception {
        return shell("kubectl exec " + pod + " -- dsfm submit --deadline 2m add " + number);
    }

    /** Runs the manual's block of commands that starts with this text. */
    private String follow(String start) throws Exception {
        List<String> blocks = Stream.of(Files.readString(PAGE).split("\n\n"))
                .map(paragraph -> paragraph.strip() + "\n")
                .filter(paragraph -> paragraph.startsWith(start))
                .toList();
        assertThat(blocks).as(start).hasSize(1);
        return shell(blocks.get(0));
    }

    private String shell(String script) throws Exception {
        String output = operator.output(
                "bash", "-ec", "cd \"$0\"\n" + script, image.home().toString());
        System.out.println("$ " + script + "\n" + output);
        return output;
    }
}
