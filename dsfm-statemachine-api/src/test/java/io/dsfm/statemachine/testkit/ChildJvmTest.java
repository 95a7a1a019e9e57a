package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other processes give what this one gives, whatever Java writes and whoever hangs. */
@Tag("slow")
final class ChildJvmTest {

    private static final Step QUERY = new Step.Query(new byte[] {1}, "");

    @Test
    void whatJavaWritesDoesNotComeBetweenTheAnswers() {
        List<StateMachineProvider> providers = List.of(new Injected.Right());
        Map<String, String> chatty = Map.of("JAVA_TOOL_OPTIONS", "-Xlog:gc*", "_JAVA_OPTIONS", "-Xlog:safepoint");
        List<Step> steps = steps(500);

        try (ChildJvm process = ChildJvm.start(JvmSettings.SAME, providers, chatty, Duration.ofMinutes(10))) {
            Trace there = process.run(0, steps, false);

            assertThat(process.settings()).startsWith("locale ");
            assertThat(there.digests())
                    .isEqualTo(Trace.of(new Variant(providers.get(0)), steps).digests());
        }
    }

    @Test
    void aProcessThatHangsIsEndedAndSaysWhoDid() {
        try (ChildJvm process = ChildJvm.start(
                JvmSettings.SAME, List.of(new InjectedSources.Hangs()), Map.of(), Duration.ofMillis(300))) {
            assertThatExceptionOfType(UncheckedIOException.class)
                    .isThrownBy(() -> process.run(0, List.of(QUERY), false))
                    .withMessageContaining("the child JVM hung and was killed after PT0.3S")
                    .withMessageContaining("during the execution of 1 steps by 'wrong'");
        }
    }

    @Test
    void immutableSetsAreTriedInMoreProcesses() {
        CrossJvmCheck processes =
                new CrossJvmCheck(List.of(new InjectedSources.HarmlessSet()), List.of(QUERY), List.of());

        assertThat(processes.check()).isEmpty();
        assertThat(processes.started()).isEqualTo(2 + 8);
    }

    /** It is found with the first check, or in one of a thousand cases with the next. */
    @Test
    void theOrderOfASetOfTwoIsFound() {
        List<StateMachineProvider> providers = List.of(new InjectedSources.TwoElements());
        List<Step> steps = steps(20);
        boolean isFound = false;
        for (int times = 0; times < 3 && !isFound; times++) {
            isFound = new CrossJvmCheck(providers, steps, List.of()).check().isPresent();
        }
        assertThat(isFound).isTrue();
    }

    private static List<Step> steps(long count) {
        StepSource source =
                new StepSource(new StepSource.Plan(List.of("right"), Provided::inputs, () -> random -> null, 1, count));
        List<Step> steps = new ArrayList<>();
        for (Step step = source.next(InputSource.START_NANOS);
                step != null;
                step = source.next(InputSource.START_NANOS)) {
            steps.add(step);
        }
        steps.add(QUERY);
        return steps;
    }
}
