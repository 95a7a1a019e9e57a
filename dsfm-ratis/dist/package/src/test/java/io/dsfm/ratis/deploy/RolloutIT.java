package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs and upgrades the chart with the real Helm, kubectl and control plane. */
@Tag("extended")
final class RolloutIT {

    @TempDir
    private Path folder;

    private Image image;
    private Host operator;

    @Test
    void anUpgradeUnderLoadWaitsForANodeThatIsDownAndLosesNothing() throws Exception {
        Network.require("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
        image = Image.build(folder).withClassArchive();
        try (Network network = new Network(folder, image.environment())) {
            ControlPlane api = new ControlPlane(network, folder.resolve("control"));
            operator = network.container(
                    "operator",
                    network.newAddress(),
                    Map.of(),
                    Map.of("KUBECONFIG", api.admin().toString()));
            try (Kubelet kubelet = new Kubelet(network, api, image.bin())) {
                helm("install");
                assertThat(rollout(180)).extracting(Run::exitCode).isEqualTo(0);
                Traffic load = new Traffic(image, operator, "dsfm-0.dsfm:8000,dsfm-1.dsfm:8000,dsfm-2.dsfm:8000");
                load.awaitResults();

                // The rollout starts before Kubernetes has necessarily noticed the crash.
                helm("upgrade", "--set=config.snapshots.kept=3");
                kubelet.crash("dsfm-0");
                Run blocked = rollout(4);

                assertThat(blocked.exitCode()).as(blocked.output()).isEqualTo(1);
                assertThat(blocked.output()).contains("gave up").doesNotContain("replacing dsfm-1", "replacing dsfm-2");
                load.awaitResults();
                assertThat(kubelet.stops()).isEmpty();

                // The same script again, in the chart's Job and with that Job's permissions
                kubelet.repair("dsfm-0");
                helm("upgrade", "--set=config.snapshots.kept=3,rollout.image=kubectl,rollout.timeoutSeconds=120");

                assertThat(kubelet.stops())
                        .filteredOn(stop -> !stop.startsWith("dsfm-0")) // replaced while it was down, or afterwards
                        .containsExactly(
                                "dsfm-2 up=[dsfm-0, dsfm-1, dsfm-2] preStop=0 exit=0",
                                "dsfm-1 up=[dsfm-0, dsfm-1, dsfm-2] preStop=0 exit=0");
                load.finish();
            }
        }
    }

    private void helm(String action, String... options) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("helm", action, "dsfm", image.chart().toString()));
        command.addAll(Image.values());
        command.addAll(List.of(options));
        operator.output(command.toArray(String[]::new));
    }

    private Run rollout(int timeoutSeconds) throws Exception {
        Run run = operator.run(image.chart() + "/rollout", "--timeout", "" + timeoutSeconds, "dsfm");
        System.out.println(run.output());
        return run;
    }
}
