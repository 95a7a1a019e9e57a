package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Creates a replica's state machines for each installed version of the application.
 *
 * <p>Threading: called on the replica's thread.
 */
public interface Versions {

    /** Matches any version. Used when the log has only one. */
    int ANY = InputBatch.ANY_VERSION;

    /** For a replica that never changes its machine. */
    Versions NONE = new Versions() {
        @Override
        public StateMachine create(int version) {
            throw new VersionException(version);
        }

        @Override
        public StateMachine convert(StateMachine present, int from, int to) {
            throw new VersionException(to);
        }
    };

    /**
     * Creates a machine in its initial state.
     *
     * @throws VersionException if the version is not installed
     */
    StateMachine create(int version);

    /**
     * Creates a machine of version {@code to} with the migrated state of {@code present}, which is left unchanged.
     *
     * @throws VersionException if the version is not installed
     * @throws IOException if the new version rejects the state, or if the log must decide which version continues
     * @throws MachineLostException if it is unknown whether the migration succeeded
     */
    StateMachine convert(StateMachine present, int from, int to) throws IOException;

    /** Returns the version that executes a log that records none. {@code initial} is the version of the new replica. */
    default int ofUnmarkedLog(int initial) {
        return initial;
    }

    /** Returns what the running build {@linkplain io.dsfm.statemachine.StateMachineProvider#outputBytes declares} for its version. */
    default int outputBytes(int version) {
        return 0;
    }

    /** Whether the running machine can itself continue with version {@code to}, without a conversion. */
    default boolean canSwitchInPlace(int from, int to) {
        return false;
    }

    /**
     * Returns a machine of version {@code to} that has already executed the log through the activation entry, or null
     * if there is none.
     *
     * @param activation the activation entry
     * @param chainDigest the digest of all outputs before that entry
     */
    default @Nullable StateMachine takeStandby(int to, EntryId activation, long chainDigest) {
        return null;
    }

    /** Says which jars may execute the versions, before a machine is chosen and on rollback. */
    default void onJars(DeployedJars jars) {}

    /** Whether the machine of a version was created before {@link #onJars}, from a jar that must not execute it. */
    default boolean hasWrongJar(int version) {
        return false;
    }

    /** Called when the running machine continues with another version, including on rollback. */
    default void onSwitchedInPlace(int version) {}

    /** Called when the replica switches to another machine, including on rollback. */
    default void onUsed(int version) {}

    /** Called when the replica stops using a version's machine, and continues with another version. */
    default void discard(StateMachine machine, int version) {}

    /** Called exactly once for each machine that the replica has run, when it is dropped for any reason. */
    default void close(StateMachine machine) {}
}
