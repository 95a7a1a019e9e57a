package io.dsfm.ratis.application.jar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.statemachine.ClassTransformer;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;

/**
 * Supports jars whose dsfm-service counts a call's work, and fails the call without a record in the log when its budget is
 * used up. The count includes a library's lazy initialization, so a cold JVM can fail a call that the group acknowledged.
 *
 * <p>{@value #PROPERTY} raises the budget of an index function, which is the only one that is small enough for this to be
 * likely. It is opt-in, because a call that also exceeded that budget in the group must stay failed. Those versions no
 * longer change, so their class files can be relied on.
 */
public final class OlderBudgets implements ClassTransformer {

    /** The system property with the steps, and the bytes, that one call of an index function may use. */
    public static final String PROPERTY = "dsfm.index-budget";

    private static final long ORIGINAL = 100_000;
    private static final long SUGGESTED = 100_000_000;
    private static final long MAX = 1_000_000_000_000L;

    private static final String BUDGET = "io.dsfm.service.meter.Budget";
    private static final String OVERRUN = "io.dsfm.service.meter.Overrun";
    /** Occurs in the message of an index function's overrun, and in no other. */
    private static final String INDEX_ADVICE = "compute the index key in the handler";

    private static final byte CONSTANT_LONG_TAG = 5;
    private static final int CAUSES_MAX = 64;

    OlderBudgets() {}

    /** Whether the build's dsfm-service has budgets. */
    public static boolean includes(StateMachineProvider build) {
        return build instanceof VariantJar jar && jar.loader().getResource(BUDGET.replace('.', '/') + ".class") != null;
    }

    /** Describes the overrun among the causes of a fallback, and the remedy. Empty if there is none. */
    public static Optional<String> describe(Throwable cause) {
        return Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .flatMap(each ->
                        isRemote(each) ? String.valueOf(each.getMessage()).lines() : Stream.of(each.toString()))
                .map(line -> line.replaceFirst("^Caused by: ", ""))
                .filter(line -> line.startsWith(OVERRUN + ": "))
                .findFirst()
                .map(line -> describe(line.substring(OVERRUN.length() + 2)));
    }

    /** A host process sends a stack trace as text. */
    private static boolean isRemote(Throwable cause) {
        return cause.getClass().getSimpleName().equals("RemoteFailureException");
    }

    private static String describe(String overrun) {
        String remedy = overrun.contains(INDEX_ADVICE)
                ? "add -D" + PROPERTY + "=" + Math.min(MAX, Math.max(SUGGESTED, 10 * budget())) + " to DSFM_JAVA_OPTS"
                : "rebuild the same version of the service with the current dsfm-service";
        return "the jar's older dsfm-service reports that " + overrun.split(";", 2)[0]
                + "; if the call succeeded in the group, " + remedy
                + " (see 'Budget failures' in docs/operating/before-1.0.md)";
    }

    /** Returns the JVM options that give a child process the same budget. */
    static List<String> jvmOptions() {
        String value = System.getProperty(PROPERTY);
        return value == null ? List.of() : List.of("-D" + PROPERTY + "=" + value);
    }

    /** Throws {@link ServiceConfigurationError} if the property is invalid, so that this shows before the first call. */
    static void requireValid() {
        long unused = budget();
    }

    private static long budget() {
        String value = System.getProperty(PROPERTY, Long.toString(ORIGINAL));
        long budget = value.matches("[0-9]{1,18}") ? Long.parseLong(value) : 0;
        if (budget < ORIGINAL || budget > MAX) {
            throw new ServiceConfigurationError("-D" + PROPERTY + ": found '" + value
                    + "'; accepted: a number of steps from " + ORIGINAL + " to " + MAX);
        }
        return budget;
    }

    @Override
    public boolean accepts(String name) {
        return name.equals(BUDGET) && budget() != ORIGINAL;
    }

    /** Replaces an entry of the constant pool. A version that predates indexes does not have it. */
    @Override
    public byte[] transform(byte[] classFile) {
        String bytes = new String(classFile, ISO_8859_1);
        return bytes.contains(INDEX_ADVICE)
                ? bytes.replace(constant(ORIGINAL), constant(budget())).getBytes(ISO_8859_1)
                : classFile;
    }

    private static String constant(long value) {
        ByteBuffer entry = ByteBuffer.allocate(1 + Long.BYTES).put(CONSTANT_LONG_TAG);
        return new String(entry.putLong(value).array(), ISO_8859_1);
    }
}
