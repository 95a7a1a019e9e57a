package io.dsfm.statemachine;

import io.dsfm.statemachine.internal.OnDiskMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * A provider whose machines keep their state in files, for example in RocksDB or SQLite.
 *
 * <p>Each machine gets a private directory, which DSFM deletes after it has closed the machine. DSFM never reopens those files,
 * because they may hold inputs that were not committed. A machine therefore needs no fsync and no write-ahead log. To restart
 * without a full restore, it can implement {@link Checkpointable}.
 *
 * <p>DSFM closes a machine only after its {@linkplain Freezable frozen views} are released. It ignores {@link Transferable}.
 *
 * <p>Failure: a machine whose store fails should throw {@link java.io.IOError}. A node then rebuilds it in a new directory, and
 * does not blame the input.
 */
public interface OnDiskProvider extends StateMachineProvider {
    /**
     * Creates an instance that uses no files outside {@code directory}.
     *
     * @param settings as in {@link StateMachineProvider#create(Map)}
     * @param directory empty for the initial state. For a {@link Checkpointable} machine, it may instead hold the files of a
     *     checkpoint, which has the state to start with
     */
    StateMachine create(Map<String, String> settings, Path directory) throws IOException;

    /** Do not override this method. */
    @Override
    default StateMachine create() {
        return create(Map.of());
    }

    /** Returns a machine in a new directory, behind an {@link AutoCloseable} wrapper that deletes it. Do not override this method. */
    @Override
    default StateMachine create(Map<String, String> settings) {
        return OnDiskMachine.create(this, settings);
    }
}
