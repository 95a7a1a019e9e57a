package io.dsfm.ratis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.host.JvmFlags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeCommandLineTest {

    @Test
    void inheritsWhatTheLibrariesNeedButNeitherHeapNorAgents() {
        List<String> flags = NodeCommandLine.inherited(List.of(
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Xmx8g",
                "-Xms1g",
                "-XX:OnError=sleep 0.5",
                "-XX:MaxHeapSize=1g",
                "-agentlib:jdwp=transport=dt_socket,address=5005",
                "-javaagent:/coverage.jar",
                "-XX:+UseSerialGC",
                "-Dfile.encoding=UTF-8"));

        assertThat(flags)
                .containsExactly(
                        "--add-opens=java.base/java.nio=ALL-UNNAMED", "-XX:+UseSerialGC", "-Dfile.encoding=UTF-8");
    }

    @Test
    void startsATetheredNodeWithItsConfigurationAndHeap() {
        List<String> command =
                NodeCommandLine.of(Path.of("/data/n1/node.yaml"), false, WarmUpMode.BACKGROUND, 512, List.of());

        assertThat(command)
                .contains("-Xmx512m", "-XX:OnError=sleep 0.5", "io.dsfm.ratis.cluster.TetheredNode")
                .doesNotContain("-XX:+CrashOnOutOfMemoryError");
        assertThat(command).endsWith("node", "--config", "/data/n1/node.yaml");
        assertThat(command.get(command.indexOf("-cp") + 1).split(":"))
                .allMatch(entry -> Path.of(entry).isAbsolute());
    }

    @Test
    void leavesTheHandlingOfErrorsToTheUser() {
        List<String> own = List.of("-XX:OnError=true", "-XX:+CrashOnOutOfMemoryError");

        assertThat(NodeCommandLine.of(Path.of("/data/n1/node.yaml"), false, WarmUpMode.BACKGROUND, 512, own))
                .containsAll(own)
                .doesNotContain("-XX:OnError=sleep 0.5");
    }

    @Test
    void otherProgramsCrashWhenAnAllocationFails() {
        assertThat(NodeCommandLine.ofTraining(Path.of("/cache/classes"), 512, List.of("prepare")))
                .contains("-XX:+CrashOnOutOfMemoryError")
                .doesNotContain("-XX:OnError=sleep 0.5");
    }

    @Test
    void givesOnceWhatTheLibrariesNeed() {
        List<String> command =
                NodeCommandLine.of(Path.of("/data/n1/node.yaml"), false, WarmUpMode.BACKGROUND, 512, List.of());

        assertThat(command).containsOnlyOnce("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        assertThat(JvmFlags.required(22)).noneMatch(flag -> flag.contains("unsafe"));
        assertThat(JvmFlags.required(23)).contains("--sun-misc-unsafe-memory-access=allow");
    }

    /** Of two that say different things, a JVM goes by the last. */
    @Test
    void flagsForTheNodesComeBehindThoseOfThisProcess() {
        List<String> command = NodeCommandLine.of(
                Path.of("/data/n1/node.yaml"),
                false,
                WarmUpMode.BACKGROUND,
                512,
                List.of("-Da.property=1", "-Xmx256m"));

        assertThat(command.indexOf("-Xmx256m")).isGreaterThan(command.indexOf("-Xmx512m"));
        assertThat(command.indexOf("-Da.property=1"))
                .isPositive()
                .isLessThan(command.indexOf("io.dsfm.ratis.cluster.TetheredNode"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dsfm.no-warm-up", "dsfm.no-rehearsal"})
    void nodesWarmUpUnlessThisProcessSaysOtherwise(String property) {
        System.setProperty(property, "true");
        try {
            assertThat(NodeCommandLine.of(Path.of("/data/n1/node.yaml"), false, WarmUpMode.BACKGROUND, 512, List.of()))
                    .endsWith("node", "--config", "/data/n1/node.yaml", "--no-warm-up");
        } finally {
            System.clearProperty(property);
        }
        assertThat(NodeCommandLine.of(Path.of("/data/n1/node.yaml"), false, WarmUpMode.BACKGROUND, 512, List.of()))
                .doesNotContain("--no-warm-up");
    }
}
