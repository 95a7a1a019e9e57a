package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.replay.HistoryReplay;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.TakenIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ids that the group's timers and migrations took. A {@link Fork} may run one of those before the group did, so they
 * come from a replay of their own.
 *
 * <p>Threading: the replay's thread.
 */
public final class OriginalIds {

    private record Migration(long index, int version, TakenIds ids) {}

    private final Map<Long, List<TakenIds>> timers = new HashMap<>();
    private final List<Migration> migrations = new ArrayList<>();

    private OriginalIds() {}

    /** Runs a new replay of a service, from a snapshot no later than {@code start}. */
    public static OriginalIds read(HistoryReplay replay, RestorePoint start, RestorePoint until)
            throws IOException, DamagedDataException {
        OriginalIds ids = new OriginalIds();
        Recorder recorder = ids.new Recorder(replay);
        replay.replica.calls(recorder);
        replay.run(start, until, "--until", () -> recorder.onEnter(MachineCall.Kind.CALL), recorder::onOutcome);
        return ids;
    }

    List<TakenIds> ofTimer(long timerId) {
        return timers.getOrDefault(timerId, TakenIds.NEITHER);
    }

    /** Removes and returns the ids of the group's first migration, from an index on, that a change of version stands for. */
    List<TakenIds> takeMigration(long fromIndex, int fromVersion, int toVersion) {
        for (Migration each : migrations) {
            boolean isCovered = each.version == toVersion || (each.version > fromVersion && each.version < toVersion);
            if (each.index >= fromIndex && isCovered) {
                migrations.remove(each);
                return List.of(each.ids, TakenIds.NONE);
            }
        }
        return TakenIds.NEITHER;
    }

    private final class Recorder implements MachineCall.Listener {
        private final HistoryReplay replay;
        private final Replica replica;
        private @Nullable LiveRows rows;

        /** The index of the migration that has just run, or 0. */
        private long migrationIndex;

        private long idBeforeMigration;

        Recorder(HistoryReplay replay) {
            this.replay = replay;
            this.replica = replay.replica;
        }

        @Override
        public void onEnter(MachineCall.Kind kind) {
            rows = LiveRows.of(rows, replica.machine(), replay.build());
            if (!rows.isService()) {
                return;
            }
            if (migrationIndex != 0 && rows.lastId() > idBeforeMigration) {
                int count = Math.toIntExact(rows.lastId() - idBeforeMigration);
                var ids = new TakenIds(idBeforeMigration + 1, rows.lastId(), count, count);
                migrations.add(new Migration(migrationIndex, replica.version(), ids));
            }
            migrationIndex = 0;
            if (kind == MachineCall.Kind.MIGRATION) {
                replica.announceEra(replica.machine()); // so that the jump after a restore does not count as ids
                migrationIndex = replica.lastIndex();
                idBeforeMigration = rows.lastId();
            } else if (kind == MachineCall.Kind.TIMER) {
                rows.tap().start();
            }
        }

        void onOutcome(ReplayedInput input, Outcome outcome) {
            if (input.isTimer() && outcome.isNewResult() && rows.isService()) {
                List<TakenIds> ids = rows.tap().stop().ids();
                if (!ids.equals(TakenIds.NEITHER)) {
                    timers.put(input.number(), ids);
                }
            }
        }
    }
}
