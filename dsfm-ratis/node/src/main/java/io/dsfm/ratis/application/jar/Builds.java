package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rules for which versions a build can execute, and how it gets from one version to another. */
public final class Builds {

    /** What {@link #problemWithOutputBytes} accepts. */
    public static final String OUTPUT_BYTES_RULE = "0 to 16 MiB, and the same in all variants";

    private Builds() {}

    public static boolean executes(StateMachineProvider build, int version) {
        return build.minSpecificationVersion() <= version && version <= build.specificationVersion();
    }

    /** Whether the build is a service, whose state and snapshots DSFM's own library handles. */
    public static boolean isService(StateMachineProvider build) {
        return !build.callTimeLimit().isZero();
    }

    private static IntStream versions(StateMachineProvider build) {
        return IntStream.rangeClosed(build.minSpecificationVersion(), build.specificationVersion());
    }

    /** Returns the most room for an output that any version of the build declares. */
    public static int largestOutputBytes(StateMachineProvider build) {
        return versions(build).map(build::outputBytes).max().orElse(0);
    }

    /** Returns what is wrong with the room that the variants of one version declare for an output, or null. */
    public static @Nullable String problemWithOutputBytes(List<StateMachineProvider> variants) {
        for (StateMachineProvider variant : variants) {
            for (int version : versions(variant).toArray()) {
                int bytes = variant.outputBytes(version);
                String found = "variant '" + variant.variant() + "' declares outputBytes(" + version + ")=" + bytes;
                if (bytes < 0 || bytes > OutputLimit.BYTES_MAX) {
                    return found;
                }
                for (StateMachineProvider other : variants) {
                    if (executes(other, version) && other.outputBytes(version) != bytes) {
                        return found + ", but '" + other.variant() + "' declares " + other.outputBytes(version);
                    }
                }
            }
        }
        return null;
    }

    /** Whether the build needs a higher {@code limits.output-bytes} than this, and does not get it by its declaration. */
    public static boolean needsHigherLimit(StateMachineProvider build, int configuredBytes) {
        int declaredBytes = versions(build).map(build::outputBytes).min().orElse(0);
        return build.requiredOutputBytes() > Math.max(configuredBytes, declaredBytes);
    }

    /** Whether a build may run: it has the jar that the log names for its version or a fix of it, or is configured if there is none. */
    public static boolean isAdmitted(StateMachineProvider build, DeployedJars jars) {
        long jar = jars.jarOf(build.specificationVersion());
        return jar == DeployedJars.CONFIGURED
                ? !VariantJar.isDeployed(build)
                : VariantJar.replacedJar(build) == jar
                        || Fingerprint.ofContents(build).containsValue(jar);
    }

    /** Leaves out the builds that a fix among them replaces, such as a configured copy of the deployed jar. */
    public static <T> List<T> withoutReplaced(List<T> builds, Function<T, StateMachineProvider> providerOf) {
        List<Long> replaced = builds.stream()
                .map(build -> VariantJar.replacedJar(providerOf.apply(build)))
                .filter(jar -> jar != 0)
                .toList();
        Predicate<StateMachineProvider> isReplaced = build -> VariantJar.replacedJar(build) == 0
                && replaced.stream()
                        .anyMatch(jar -> Fingerprint.ofContents(build).containsValue(jar));
        return builds.stream()
                .filter(build -> !isReplaced.test(providerOf.apply(build)))
                .toList();
    }

    /** Whether a machine of the build can continue with another version without a conversion. */
    public static boolean switchesInPlace(StateMachineProvider build, int from, int to) {
        return executes(build, from) && executes(build, to) && (from <= to || build.canDowngradeTo(to));
    }

    /** Whether the build can run version {@code to} on the state of version {@code from}. */
    public static boolean continues(StateMachineProvider build, int from, int to) {
        boolean converts = !executes(build, from) && executes(build, to) && build.readsSnapshotsOf(from);
        return converts || switchesInPlace(build, from, to);
    }

    /**
     * Chooses the build that takes over at a version change: one that needs no conversion, else one that converts, else
     * one that has the version but must refuse the state.
     *
     * @return null if no build executes version {@code to}
     */
    public static <T> @Nullable T successor(
            List<T> builds, Function<T, StateMachineProvider> providerOf, int from, int to) {
        Comparator<StateMachineProvider> preference = Comparator.comparingInt(
                build -> switchesInPlace(build, from, to) ? 0 : continues(build, from, to) ? 1 : 2);
        return builds.stream()
                .filter(build -> executes(providerOf.apply(build), to))
                .sorted(Comparator.comparing(providerOf, preference))
                .findFirst()
                .orElse(null);
    }

    /** Throws unless the build {@linkplain #continues continues} from one version to the other. */
    public static void requireContinues(StateMachineProvider build, int from, int to) throws IOException {
        if (!continues(build, from, to)) {
            throw new IOException(
                    executes(build, from)
                            ? "the build cannot go back to version " + to + ": its canDowngradeTo returns false"
                            : "version " + to + " cannot read the state of version " + from);
        }
    }

    /** Makes a new machine of the build run a version, and returns the machine. Closes the machine if that fails. */
    public static StateMachine at(int version, StateMachineProvider build, StateMachine machine) {
        if (version != build.specificationVersion()) {
            try {
                machine.onActiveVersion(version);
            } catch (RuntimeException | Error e) {
                Machines.close(machine);
                throw e;
            }
        }
        return machine;
    }

    /** Loads a snapshot of version {@code from} into a machine of the build that runs version {@code to}. */
    public static void restore(StateMachineProvider build, StateMachine machine, int from, int to, InputStream in)
            throws IOException {
        if (from == to) {
            machine.restoreSnapshot(in);
        } else if (executes(build, from)) {
            machine.onActiveVersion(from);
            machine.restoreSnapshot(in);
            machine.onActiveVersion(to);
        } else {
            machine.restoreSnapshot(from, in);
        }
        if (in.read() >= 0) {
            throw new IOException("the state machine did not read the whole snapshot");
        }
    }
}
