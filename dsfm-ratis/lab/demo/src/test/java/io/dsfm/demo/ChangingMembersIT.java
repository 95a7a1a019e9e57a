package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.fault.FaultKind;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.proto.Status;
import io.dsfm.sample.matching.tree.TreeProvider;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Real nodes whose group changes its members at random, killed with SIGKILL meanwhile, under the demo's load and its checks.
 * {@code -Ddsfm.seeds=20} runs the first 20 sequences, each longer than the one of the build; {@code -Ddsfm.seed=S} repeats one of
 * these.
 */
@ExtendWith(ColdNodes.class)
@Tag("extended")
final class ChangingMembersIT {

    private static final int STEPS = 2;
    private static final int STEPS_WHEN_ASKED = 8;
    private static final int RATE = 400;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static LongStream seeds() {
        Long one = Long.getLong("dsfm.seed");
        return one == null ? LongStream.rangeClosed(1, Long.getLong("dsfm.seeds", 1)) : LongStream.of(one);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostOrRepeatedThroughChangesAndKills(long seed) throws Exception {
        boolean isAsked = Long.getLong("dsfm.seed") != null || Long.getLong("dsfm.seeds") != null;
        AtomicReference<RandomChanges> changes = new AtomicReference<>();
        Scenario scene = new Scenario() {
            @Override
            void script(LocalCluster cluster) {
                int steps = isAsked ? STEPS_WHEN_ASKED : STEPS;
                changes.set(RandomChanges.begin(cluster, steps, level(seed) == Release.COMMITTED, seed, this::event));
            }

            @Override
            void awaitRecovery() throws InterruptedException {
                changes.get().awaitRecovery();
            }

            @Override
            void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {
                changes.get().judge(statuses, findings);
            }

            @Override
            public void close() throws InterruptedException {
                super.close();
                changes.get().close();
            }
        };
        StringWriter told = new StringWriter();
        DemoContext runs = new DemoContext(
                options(seed),
                directory,
                () -> new TreeProvider().create(),
                new Progress(new PrintWriter(told, true), false, false));

        DemoReport report = runs.run(
                "group-" + seed,
                scene,
                DemoFlow.until(() -> changes.get() != null && changes.get().isOver(), seed, 1));

        assertThat(report.passed())
                .as(() -> "repeat it with -Ddsfm.seed=" + seed + "; logs: " + directory + "\n" + report.findings()
                        + "\n" + report.checks() + "\n" + told)
                .isTrue();
    }

    private static Release level(long seed) {
        Release[] levels = Release.values();
        return levels[(int) (seed % levels.length)];
    }

    private static DemoOptions options(long seed) {
        return new DemoOptions(
                null,
                RATE,
                null,
                seed,
                null,
                DemoOptions.variants(3, List.of("tree"), Set.of("tree", "ladder")),
                192,
                1,
                0,
                0,
                FaultKind.KILL,
                0,
                level(seed));
    }
}
