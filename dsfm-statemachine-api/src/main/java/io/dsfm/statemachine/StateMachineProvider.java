package io.dsfm.statemachine;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Names one variant of an application and creates its instances. DSFM finds providers with
 * {@link java.util.ServiceLoader}: make the class public, give it a public no-argument constructor, and list it in
 * {@code META-INF/services/io.dsfm.statemachine.StateMachineProvider}.
 *
 * <p>Threading: must be immutable; called from any thread.
 */
public interface StateMachineProvider {

    /**
     * The application's name, shared by all its variants: 1 to 64 characters from {@code a-z}, {@code 0-9} and
     * {@code -}.
     */
    String application();

    /**
     * The variant's name, unique within the application. The same characters are allowed as in {@link #application}.
     */
    String variant();

    /**
     * The version of the specification that this variant implements, starting at 1. Increase it whenever outputs,
     * snapshots or digests change. A group runs one version at a time.
     */
    int specificationVersion();

    /**
     * The oldest version whose rules this build can also execute. A group that runs any version from this one up to
     * {@link #specificationVersion} can install the build by a rolling restart, and activate a later version without
     * converting its state.
     *
     * <p>While an earlier version is active, the outputs, answers, digests and snapshots must equal those of the builds
     * of that version. See {@link InputContext#activeVersion} and {@link StateMachine#onActiveVersion}.
     */
    default int minSpecificationVersion() {
        return specificationVersion();
    }

    /**
     * Whether the group may go back to {@code earlierVersion} after a later one has been active. Return true only if
     * {@link StateMachine#onActiveVersion} drops all state that a snapshot of that version cannot hold.
     *
     * @param earlierVersion a version that this build executes
     */
    default boolean canDowngradeTo(int earlierVersion) {
        return false;
    }

    /**
     * Whether {@link StateMachine#restoreSnapshot(int, java.io.InputStream)} can convert snapshots of
     * {@code otherVersion}. Not needed for the versions that this build {@linkplain #minSpecificationVersion executes}.
     */
    default boolean readsSnapshotsOf(int otherVersion) {
        return false;
    }

    /**
     * Classifies a difference between this version and the previous one. A node that runs this version as a shadow
     * calls this method for every difference, and counts the unintended ones.
     *
     * @param difference the outputs of both versions for the same input and state
     */
    default VersionDifference.Intent intentOf(VersionDifference difference) {
        return VersionDifference.Intent.UNINTENDED;
    }

    /**
     * Like {@link #intentOf(VersionDifference)}, given the other version's {@link #schema}. DSFM calls this method.
     */
    default VersionDifference.Intent intentOf(VersionDifference difference, byte[] earlierSchema) {
        return intentOf(difference);
    }

    /** Describes the application's messages to its other versions, in a format of its choice. Empty by default. */
    default byte[] schema() {
        return new byte[0];
    }

    /** Compares this build's {@link #schema} with that of a build that it replaces, which is not empty. */
    default List<SchemaChange> changesFrom(byte[] earlierSchema) {
        return List.of();
    }

    /**
     * The room that a version needs for one input's output, up to 16 MiB. While that version is active, the limit is the
     * larger of this and {@code limits.output-bytes}. It is part of the specification: all variants and all builds must
     * declare the same for a version. The default, 0, leaves the limit to the configuration.
     *
     * @param version a version that this build executes
     */
    default int outputBytes(int version) {
        return 0;
    }

    /**
     * The smallest {@code limits.output-bytes} that this variant needs. A node with a lower limit does not start,
     * unless {@link #outputBytes} declares as much. Prefer that method. The default, 0, accepts any limit.
     */
    default int requiredOutputBytes() {
        return 0;
    }

    /**
     * The application's class, if the state machines are a library's and call that class by reflection. The test kit then
     * checks its code instead of the library's. The default is the provider's own class, which means that there is none.
     */
    default Class<?> hostedClass() {
        return getClass();
    }

    /**
     * Internal: how long a call of a service may take before the group fails it. With
     * the default, zero, the group never gives up on a call by itself.
     */
    default Duration callTimeLimit() {
        return Duration.ZERO;
    }

    /**
     * Whether a node may create a second machine of its own accord, with the settings of a running instance, in the same JVM
     * or in another process. A deploy, a shadow or a hung call leads to a second machine regardless. Return true only if machines share nothing, such as a file, a port or a database, and static
     * initializers take nothing of that kind. A node then checks its snapshots by restoring them in a short-lived process, and
     * can refill missing results. The default is false.
     */
    default boolean allowsSecondMachine() {
        return false;
    }

    /** Creates an instance in the initial state, which must be the same for every variant and every call. */
    StateMachine create();

    /**
     * Creates an instance with variant-specific settings, such as the choice of a data structure. Settings may affect
     * speed and memory use, but never outputs, digests or snapshots.
     *
     * @param settings the instance's settings from the node's configuration; usually empty
     * @throws IllegalArgumentException if a setting or its value is not supported; the node then prints the message and
     *     does not start
     */
    default StateMachine create(Map<String, String> settings) {
        if (!settings.isEmpty()) {
            throw new IllegalArgumentException(
                    "variant '" + variant() + "' has no settings: found=" + settings.keySet());
        }
        return create();
    }

    /** The text form of inputs, queries and outputs on the command line and in logs. The default is hexadecimal. */
    default TextFormat textFormat() {
        return TextFormat.HEXADECIMAL;
    }
}
