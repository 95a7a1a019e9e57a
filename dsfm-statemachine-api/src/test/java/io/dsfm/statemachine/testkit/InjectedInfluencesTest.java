package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each influence from outside is caught and named: in the code, or by what other executions show. */
@Tag("slow")
final class InjectedInfluencesTest {

    private static final String NOTHING_ALLOWED = "io.dsfm.no.such.package";

    static Stream<Arguments> seenInTheCode() {
        return Stream.of(
                Arguments.of(new InjectedInfluence.Clock(), Check.CLOCK, "java.lang.System.currentTimeMillis"),
                Arguments.of(new InjectedInfluence.Stopwatch(), Check.CLOCK, "java.lang.System.nanoTime"),
                Arguments.of(new InjectedSources.HandedClock(), Check.CLOCK, "java.time.Clock.systemUTC"),
                Arguments.of(new InjectedSources.HandedLambda(), Check.CLOCK, "java.lang.System.nanoTime"),
                Arguments.of(new InjectedSources.KeptClock(), Check.CLOCK, "java.time.Clock.systemUTC"),
                Arguments.of(
                        new InjectedSources.Processors(), Check.ENVIRONMENT, "java.lang.Runtime.availableProcessors"),
                Arguments.of(new InjectedSources.Property(), Check.ENVIRONMENT, "java.lang.System.getProperty"),
                Arguments.of(new InjectedInfluence.Dice(), Check.RANDOM, "java.util.Random.<init>"),
                Arguments.of(new InjectedInfluence.Threads(), Check.THREAD, "java.lang.Thread.<init>"),
                Arguments.of(new InjectedInfluence.Files(), Check.FILE, "java.nio.file.Files.createTempFile"),
                Arguments.of(new InjectedInfluence.Network(), Check.NETWORK, "java.net.InetAddress.getLoopbackAddress"),
                Arguments.of(
                        new InjectedInfluence.IdentityHashByName(),
                        Check.HASH_ORDER,
                        "java.lang.System.identityHashCode"));
    }

    @ParameterizedTest
    @MethodSource("seenInTheCode")
    void isSeenInTheCodeBeforeAnythingIsExecuted(StateMachineProvider wrong, Check check, String used) {
        TestKitFailure failure = fails(kit(wrong, NOTHING_ALLOWED));

        assertThat(failure.check()).as(failure.getMessage()).isEqualTo(check);
        assertThat(failure.variant()).isEqualTo("wrong");
        assertThat(failure.recording().size()).isZero();
        assertThat(failure)
                .hasMessageContaining(
                        "'wrong' uses " + used + " in " + wrong.getClass().getName())
                .hasMessageContaining(
                        " uses " + used + (used.matches(".*(Random|systemUTC).*") ? "\n" : ", called through "))
                .hasMessageContaining("reproduce with: StateMachineTestKit.of(new ");
    }

    static Stream<Arguments> seenInWhatIsShown() {
        return Stream.of(
                Arguments.of(new InjectedInfluence.HashOrder(), Check.HASH_ORDER, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.ProcessOrder(), Check.HASH_ORDER, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.IdentityHash(), Check.HASH_ORDER, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.Language(), Check.LOCALE, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.Zone(), Check.TIME_ZONE, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.Encoding(), Check.CHARSET, NOTHING_ALLOWED),
                Arguments.of(new InjectedInfluence.Clock(), Check.REPEATABILITY, "java.lang.System"),
                Arguments.of(new InjectedInfluence.Stopwatch(), Check.REPEATABILITY, "java.lang.System"),
                Arguments.of(new InjectedInfluence.Dice(), Check.REPEATABILITY, "java.util.Random"));
    }

    /** With what is found in the code allowed, as if it were hidden in reflection or a library. */
    @ParameterizedTest
    @MethodSource("seenInWhatIsShown")
    @Tag("extended")
    void isSeenInOtherExecutions(StateMachineProvider wrong, Check check, String allowed) {
        TestKitFailure failure = fails(kit(wrong, allowed));

        assertThat(failure.check()).as(failure.getMessage()).isEqualTo(check);
        assertThat(failure.variant()).isEqualTo("wrong");
        // A stream fails only by chance where the influence is the time or real random numbers: it may not shrink as
        // far.
        int most = check == Check.REPEATABILITY ? 60 : 12;
        assertThat(failure.recording().size()).as(failure.getMessage()).isBetween(1, most);
        assertThat(failure)
                .hasMessageContaining("  once:  ")
                .hasMessageContaining("  again: ")
                .hasMessageContaining("whole run: ")
                .hasMessageContaining(".seed(1).count(4000)")
                .hasMessageContaining("reproduce with: ")
                .hasMessageContaining(".replay(Recording.of(");
    }

    static Stream<Arguments> watched() {
        return Stream.of(
                Arguments.of(new InjectedInfluence.Threads(), Check.THREAD, "java.lang.Thread", "jdk.ThreadStart"),
                Arguments.of(new InjectedInfluence.Files(), Check.FILE, "java.nio.file.Files", "jdk.File(Write|Read)"));
    }

    /** The name of a file that is made so comes from the system's random numbers, which may have to be read first. */
    @ParameterizedTest
    @MethodSource("watched")
    @Tag("extended")
    void isSeenByWhoWatches(StateMachineProvider wrong, Check check, String allowed, String event) {
        TestKitFailure failure = fails(kit(wrong, allowed));

        assertThat(failure.check()).as(failure.getMessage()).isEqualTo(check);
        assertThat(failure.variant()).isEqualTo("wrong");
        assertThat(failure.recording().size()).as(failure.getMessage()).isBetween(1, 80);
        assertThat(failure.sequence()).as(failure.getMessage()).isPositive();
        assertThat(failure)
                .hasMessageContaining("minimal counterexample: ")
                .message()
                .containsPattern("'wrong' performed a banned action: " + event + " in "
                        + Pattern.quote(wrong.getClass().getName()));
    }

    private static StateMachineTestKit kit(StateMachineProvider wrong, String allowed) {
        return StateMachineTestKit.of(new Injected.Right(), wrong)
                .inputs(Provided::inputs)
                .queries(() -> random -> new byte[] {1})
                .rejections(reply -> reply[0] != Lease.OK)
                .allow(allowed)
                .count(4_000);
    }

    private static TestKitFailure fails(StateMachineTestKit kit) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit::run);
        assertThat(failure).as("the kit must find the fault").isNotNull();
        return failure;
    }
}
