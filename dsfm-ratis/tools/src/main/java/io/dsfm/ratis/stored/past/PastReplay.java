package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.GroupReplay;
import io.dsfm.ratis.stored.replay.MismatchException;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A {@link GroupReplay} for a question about the past. Unlike a restore, it accepts a history that ends before the
 * requested time, with a {@linkplain #warning warning}.
 *
 * <p>Threading: one thread; single use.
 */
public final class PastReplay implements Closeable {

    private final History history;
    private final List<StateMachineProvider> builds;
    private final RestorePoint until;
    private final GroupReplay group;

    /** The history is closed with the replay. */
    PastReplay(History history, List<StateMachineProvider> builds, RestorePoint until, ReplayEngine.Extent extent) {
        this.history = history;
        this.builds = builds;
        this.until = until;
        this.group = new GroupReplay(history, builds, until, extent);
    }

    /**
     * Restores the snapshot and executes the inputs. Show nothing of the final state before {@link #confirm}.
     *
     * @param start the latest acceptable snapshot
     * @param stopOption the option that sets the end of the replay, for messages
     * @throws VersionException if a version has no build
     */
    public void run(RestorePoint start, String stopOption, EntryListener listener)
            throws IOException, DamagedDataException {
        group.restoreSnapshot();
        if (group.startsAfter(start)) {
            throw new IOException(
                    "the history starts later, after " + position() + "; use an archive or an older backup");
        }
        try {
            group.run(listener);
        } catch (MismatchException e) {
            throw differs(e, stopOption);
        }
        if (group.engine().endedBeforeSequence()) {
            throw new IOException("the committed history ends before sequence " + until.sequence() + ": " + position());
        }
    }

    /** Checks the last results against their checkpoint. The replica may move past the end of the replay. */
    public void confirm(String stopOption) throws IOException {
        try {
            group.confirm();
        } catch (MismatchException e) {
            throw differs(e, stopOption);
        }
        ReplayException.requireConfirmed(group.limits(), stopOption);
    }

    private ReplayException differs(MismatchException e, String stopOption) {
        return new ReplayException(
                ReplayException.Kind.DIFFERENCE,
                "this build does not reproduce the group's results: " + position() + "; "
                        + e.suspectOr("use the jar that the group ran") + group.confirmedPart(stopOption),
                null);
    }

    /** Returns why inputs before the requested end may be missing, if so. */
    public Optional<String> warning() {
        long omitted = group.engine().omittedChanges();
        if (omitted > 0) {
            return Optional.of(lacking(replica(), omitted)
                    + "this node did not know them to be committed; --uncommitted includes them");
        }
        if (group.engine().endedBeforeTime()) {
            return Optional.of("warning: the history ends before the requested time: " + position());
        }
        return Optional.empty();
    }

    /** Returns the start of a warning that inputs were not executed. The reason follows it. */
    public static String lacking(Replica state, long inputs) {
        return "warning: the tables at sequence " + state.sequence() + " lack later inputs in the log (" + inputs
                + "): ";
    }

    public Replica replica() {
        return group.replica();
    }

    /** Returns the build that runs the current version. */
    public StateMachineProvider build() {
        return group.build();
    }

    List<StateMachineProvider> builds() {
        return builds;
    }

    public String position() {
        return group.position();
    }

    @Override
    public void close() throws IOException {
        try (history) {
            group.close();
        }
    }
}
