package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each fault in the state machine itself is caught, named, and shown by a small stream that has it. */
@Tag("slow")
final class InjectedFaultsTest {

    /** The fault, the check that names it, and the number of steps that are needed to show it. */
    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of(new Injected.OtherReply(), Check.REPLY, 13),
                Arguments.of(new Injected.OtherEvents(), Check.EVENTS, 24),
                Arguments.of(new Injected.LostTimer(), Check.TIMERS, 1),
                Arguments.of(new Injected.SnapshotForgets(), Check.SNAPSHOT, 3),
                Arguments.of(new Injected.RestoreForgets(), Check.SNAPSHOT, 3),
                Arguments.of(new Injected.RestoreKeeps(), Check.SNAPSHOT, 5),
                Arguments.of(new Injected.FutureForgets(), Check.SNAPSHOT, 3),
                Arguments.of(new Injected.RevertForgets(), Check.REVERT, 2),
                Arguments.of(new Injected.NestedRevert(), Check.REVERT, 4),
                Arguments.of(new Injected.RevertAfterRestore(), Check.REVERT, 3),
                Arguments.of(new Injected.QueryChanges(), Check.QUERY, 1),
                Arguments.of(new Injected.QueryAfterRestore(), Check.QUERY, 2),
                Arguments.of(new Injected.QueryThrowsAfterRestore(), Check.EXCEPTION, 2),
                Arguments.of(new Injected.SnapshotCloses(), Check.SNAPSHOT, 8),
                Arguments.of(new Injected.SecondReply(), Check.OUTPUT_RULES, 1),
                Arguments.of(new Injected.KeepsInput(), Check.REPLY, 2),
                Arguments.of(new Injected.ThrowsAtOne(), Check.EXCEPTION, 1),
                Arguments.of(new Injected.ThrowsAtMalformed(), Check.MALFORMED_INPUT, 1),
                Arguments.of(new Injected.OtherRejection(), Check.MALFORMED_INPUT, 1),
                Arguments.of(new Injected.RejectionChanges(), Check.REJECTION, 1));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void isCaughtNamedAndShownByTheSmallestStream(StateMachineProvider wrong, Check check, int steps) {
        TestKitFailure failure = fails(kit(new Injected.Right(), wrong));

        assertThat(failure.check()).as(failure.getMessage()).isEqualTo(check);
        assertThat(failure.variant())
                .as(failure.getMessage())
                .matches(isRightAlone(wrong) ? "one of: right, wrong" : "wrong($|,.*)");
        assertThat(failure.recording().size()).as(failure.getMessage()).isBetween(1, steps);
        assertThat(failure)
                .hasMessageStartingWith(check + ": ")
                .hasMessageContaining("application: lease")
                .hasMessageContaining("variant: " + failure.variant() + "\n")
                .hasMessageContaining("at: sequence " + failure.sequence() + ",")
                .hasMessageContaining("whole run: the kit as configured in the test, with .seed(1).count(4000)\n")
                .hasMessageContaining(
                        "reproduce with: StateMachineTestKit.of(new " + Injected.Right.class.getCanonicalName()
                                + "(), new " + wrong.getClass().getCanonicalName() + "())")
                .hasMessageContaining(".inThisProcessOnly().replay(Recording.of(\"");
        failure.recording().lines().forEach(line -> assertThat(failure).hasMessageContaining("    " + line + "\n"));

        TestKitFailure again = fails(kit(new Injected.Right(), wrong).replay(failure.recording()));

        assertThat(again.check()).isEqualTo(check);
        assertThat(again.variant()).contains("wrong");
        assertThat(again.recording().lines()).isEqualTo(failure.recording().lines());
    }

    /** The line is code that stands alone. */
    @ParameterizedTest
    @MethodSource("faults")
    @Tag("extended")
    void isCaughtAgainByTheLineThatIsPrinted(StateMachineProvider wrong, Check check, int steps, @TempDir Path folder)
            throws Throwable {
        String message = fails(kit(new Injected.Right(), wrong)).getMessage();
        String start = "reproduce with: ";
        String line = message.substring(message.indexOf(start) + start.length()).strip();
        String name = "Repeated" + wrong.getClass().getSimpleName();
        Path source = folder.resolve(name + ".java");
        Files.writeString(
                source,
                "package io.dsfm.statemachine.testkit; final class " + name
                        + " implements Runnable { public void run() { " + line + " } }");
        String classPath = System.getProperty("java.class.path");
        int result = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, "-d", folder.toString(), source.toString());
        assertThat(result).as(line).isZero();
        Path compiled = folder.resolve("io/dsfm/statemachine/testkit/" + name + ".class");
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        Class<?> repeated = lookup.defineClass(Files.readAllBytes(compiled));
        Runnable test = (Runnable) lookup.findConstructor(repeated, MethodType.methodType(void.class))
                .asType(MethodType.methodType(Runnable.class))
                .invokeExact();

        TestKitFailure again = catchThrowableOfType(TestKitFailure.class, test::run);

        assertThat(again).as(line).isNotNull();
        assertThat(again.check()).isEqualTo(check);
        assertThat(steps).isPositive();
    }

    /** These do the same every time, and keep all rules but those of the application. */
    private static boolean isRightAlone(StateMachineProvider wrong) {
        return wrong instanceof Injected.OtherReply
                || wrong instanceof Injected.OtherEvents
                || wrong instanceof Injected.LostTimer
                || wrong instanceof Injected.OtherRejection;
    }

    static Stream<Arguments> faultsOfAllVariants() {
        return Stream.of(
                Arguments.of(new Injected.DigestForgets(), Check.DIGEST),
                Arguments.of(new Injected.SnapshotForgets(), Check.SNAPSHOT),
                Arguments.of(new Injected.SnapshotHasRest(), Check.SNAPSHOT),
                Arguments.of(new Injected.RestoreForgets(), Check.SNAPSHOT),
                Arguments.of(new Injected.RestoreKeeps(), Check.SNAPSHOT),
                Arguments.of(new Injected.RevertForgets(), Check.REVERT),
                Arguments.of(new Injected.QueryChanges(), Check.QUERY),
                Arguments.of(new Injected.QueryAfterRestore(), Check.QUERY),
                Arguments.of(new Injected.QueryThrowsAfterRestore(), Check.EXCEPTION),
                Arguments.of(new Injected.SnapshotCloses(), Check.SNAPSHOT),
                Arguments.of(new Injected.ThrowsAtMalformed(), Check.MALFORMED_INPUT),
                Arguments.of(new Injected.RejectionChanges(), Check.REJECTION));
    }

    /** One variant alone is compared with itself, so that no other shows what is right. */
    @ParameterizedTest
    @MethodSource("faultsOfAllVariants")
    void isCaughtIfAllVariantsHaveItAlike(StateMachineProvider wrong, Check check) {
        TestKitFailure failure = fails(kit(wrong));

        assertThat(failure.check()).as(failure.getMessage()).isEqualTo(check);
        assertThat(failure.recording().size()).as(failure.getMessage()).isBetween(1, 8);
    }

    @Test
    void namesInputAndBothOutputs() {
        TestKitFailure failure = fails(kit(new Injected.Right(), new Injected.OtherReply()));

        List<Step> steps = failure.recording().steps();
        Step.Input last = (Step.Input) steps.get(steps.size() - 1);
        assertThat(failure)
                .hasMessageContaining("input: " + HexFormat.of().formatHex(last.bytes()) + "\n")
                .hasMessageContaining("right: reply 00000000000000000c, schedule timer ")
                .hasMessageContaining("wrong: reply 00000000000000000d, schedule timer ");
    }

    @Test
    void namesBothDigestsAroundARevert() {
        TestKitFailure failure = fails(kit(new Injected.Right(), new Injected.RevertForgets()));

        assertThat(failure)
                .hasMessageContaining("a revert does not reproduce the digest of 'wrong'")
                .hasMessageContaining("  at the mark:  ")
                .hasMessageContaining("  digest now:   ");
    }

    @Test
    void givesTheCauseOfAnException() {
        TestKitFailure failure = fails(kit(new Injected.Right(), new Injected.ThrowsAtOne()));

        assertThat(failure)
                .hasMessageContaining("'wrong' threw on an input: java.lang.ArithmeticException: by zero")
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    /** The kit keeps the last 100,000 steps, which start at another state. */
    @Test
    @Tag("extended")
    void aFaultThatNeedsALongRunIsRepeatedByTheWholeRun() {
        TestKitFailure failure =
                fails(kit(new Injected.Right(), new Injected.OtherReplyLate()).count(300_000));

        assertThat(failure.check()).isEqualTo(Check.REPLY);
        assertThat(failure.sequence()).isGreaterThan(100_000);
        assertThat(failure.recording().size()).isEqualTo(100_000);
        assertThat(failure)
                .hasMessageContaining("last steps (not enough to reproduce the failure): 100000 of ")
                .hasMessageContaining(
                        "reproduce with: the kit as configured in the test, with .seed(1).count(300000)\n")
                .hasMessageContaining("right: reply 000000000000013880,")
                .hasMessageContaining("wrong: reply 000000000000000001,");
    }

    @Test
    void oneSeedGivesOneFailure() {
        String one =
                fails(kit(new Injected.Right(), new Injected.OtherEvents())).getMessage();
        String other =
                fails(kit(new Injected.Right(), new Injected.OtherEvents())).getMessage();

        assertThat(other).isEqualTo(one);
    }

    private static StateMachineTestKit kit(StateMachineProvider... providers) {
        return StateMachineTestKit.of(providers)
                .inputs(Provided::inputs)
                .queries(() -> random -> new byte[] {1})
                .rejections(reply -> reply[0] != Lease.OK)
                .count(4_000)
                .inThisProcessOnly();
    }

    private static TestKitFailure fails(StateMachineTestKit kit) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit::run);
        assertThat(failure).as("the kit must find the fault").isNotNull();
        return failure;
    }
}
