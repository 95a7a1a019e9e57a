package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stored data and the builds that execute it. It can be replayed several times.
 *
 * @param name a data directory, a backup file or an archive
 */
public record PastSource(String name, BuildChoice builds, ReplayEngine.Extent extent) {

    @FunctionalInterface
    public interface BuildChoice {
        /** Returns the builds for a history, the preferred ones first. */
        List<StateMachineProvider> of(History history) throws IOException, ConfigException;
    }

    /**
     * Prepares a replay, without reading the snapshot yet.
     *
     * @param start as in {@link History#open}
     * @throws VersionException if the first version has no build
     */
    public PastReplay open(@Nullable RestorePoint start, RestorePoint until)
            throws IOException, ConfigException, DamagedDataException {
        History history = History.open(name, start, until);
        PastReplay replay = null;
        try {
            replay = new PastReplay(history, builds.of(history), until, extent);
            return replay;
        } finally {
            if (replay == null) {
                history.close();
            }
        }
    }
}
