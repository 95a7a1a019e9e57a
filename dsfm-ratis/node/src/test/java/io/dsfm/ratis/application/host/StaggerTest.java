package io.dsfm.ratis.application.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.ProcessOptions;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StaggerTest {

    private static final long GIB = 1L << 30;

    @Test
    void leavesOtherInstancesAlone() {
        assertThat(Stagger.flags(List.of("-Xmx1g"))).isEmpty();
    }

    @Test
    void noTwoInstancesGetTheSameGenerationSizes() {
        assertThat(IntStream.rangeClosed(1, 8)
                        .mapToObj(number -> Stagger.flags(List.of("-Ddsfm.stagger=" + number + "/8"))
                                .get(0)))
                .allMatch(flag -> flag.startsWith("-XX:NewRatio="))
                .doesNotHaveDuplicates();
    }

    @Test
    void collectorsLeaveCoresForTheOtherInstanceAndTheNode() {
        assertThat(new Stagger(1, 2).flags(List.of(), 16, GIB, 64 * GIB)).contains("-XX:ParallelGCThreads=7");
        assertThat(new Stagger(1, 2).flags(List.of(), 1, GIB, 64 * GIB)).contains("-XX:ParallelGCThreads=1");
    }

    @Test
    void anInstanceGetsTheNodesHeapIfThePairFits() {
        assertThat(new Stagger(2, 2).flags(List.of(), 4, 16 * GIB, 64 * GIB)).contains("-Xmx16384m");
        assertThat(new Stagger(2, 2).flags(List.of("-Xms64m"), 4, GIB, 64 * GIB))
                .contains("-Xmx1024m");
        assertThat(new Stagger(2, 2).flags(List.of(), 4, 8 * GIB, 10 * GIB)).contains("-Xmx3072m");
        assertThat(new Stagger(2, 2).flags(List.of(), 4, GIB / 2, 3 * GIB / 2)).contains("-Xmx256m");
    }

    @Test
    void keepsACollectorThatIsGiven() {
        assertThat(new Stagger(1, 2).flags(List.of("-XX:+UseParallelGC"), 4, GIB, 64 * GIB))
                .doesNotContain("-XX:+UseG1GC");
    }

    @Test
    void onlyAStaggeredInstanceGetsTheNodesOptions() throws IOException {
        List<String> ofNode = InheritedOptions.forCommandLine();
        assertThat(ofNode).as("the options of this test's JVM").anyMatch(option -> option.startsWith("-D"));

        assertThat(HostCommand.of(ProcessOptions.of("-Ddsfm.stagger=1/2"), false))
                .containsAll(ofNode);
        assertThat(HostCommand.of(ProcessOptions.DEFAULT, false).containsAll(ofNode))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx2g", "-XX:MaxRAMPercentage=40", "-XX:MaxHeapSize=2g"})
    void keepsAHeapSizeThatIsGiven(String option) {
        assertThat(new Stagger(1, 2).flags(List.of(option), 4, GIB, 64 * GIB))
                .noneMatch(flag -> flag.startsWith("-Xmx"));
    }
}
