package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.past.RowReplay;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.IdSequence;
import io.dsfm.ratis.stored.tables.TakenIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ids that the group's timers and migrations took. A {@link Fork} may run one of those before the group did, so they
 * come from a replay of their own.
 *
 * <p>Threading: the replay's thread.
 */
final class OriginalIds {

    private record Migration(long index, int version, TakenIds ids) {}

    private final Map<Long, List<TakenIds>> timers = new HashMap<>();
    private final List<Migration> migrations = new ArrayList<>();

    private OriginalIds() {}

    /** Runs a replay that has not started yet. */
    static OriginalIds read(RowReplay replay) throws IOException, DamagedDataException {
        OriginalIds ids = new OriginalIds();
        replay.run(ids.new Recorder(replay));
        return ids;
    }

    List<TakenIds> ofTimer(long timerId) {
        return timers.getOrDefault(timerId, TakenIds.NEITHER);
    }

    /** Removes and returns the ids of the group's first migration, from an index on, that a change of version stands for. */
    List<TakenIds> takeMigration(long fromIndex, int fromVersion, int toVersion) {
        for (Migration each : migrations) {
            // The fixed build may skip versions, or return to an earlier one.
            boolean isCovered = each.version == toVersion || (each.version > fromVersion && each.version < toVersion);
            if (each.index >= fromIndex && isCovered) {
                migrations.remove(each);
                return List.of(each.ids, TakenIds.NONE);
            }
        }
        return TakenIds.NEITHER;
    }

    private final class Recorder implements RowReplay.Watcher {
        private static final long NO_MIGRATION = 0;

        private final RowReplay replay;
        private final Replica replica;

        /** The index of the migration that has just run. */
        private long migrationIndex = NO_MIGRATION;

        private long idBeforeMigration;

        Recorder(RowReplay replay) {
            this.replay = replay;
            this.replica = replay.replica();
        }

        @Override
        public void betweenEntries() {
            recordLastMigration();
        }

        @Override
        public void beforeInput(boolean isTimer) {
            recordLastMigration();
            if (isTimer && replay.rows().isService()) {
                replay.rows().tap().start();
            }
        }

        @Override
        public void beforeMigration() {
            recordLastMigration();
            if (replay.rows().isService()) {
                replica.announceEra(replica.machine()); // so that the jump after a restore does not count as ids
                migrationIndex = replica.lastIndex();
                idBeforeMigration = replay.rows().lastId();
            }
        }

        /** A migration replaces the store that a tap would watch, so its ids are read from the counter afterwards. */
        private void recordLastMigration() {
            if (migrationIndex == NO_MIGRATION || !replay.rows().isService()) {
                return;
            }
            long lastId = replay.rows().lastId();
            if (lastId > idBeforeMigration) {
                IdSequence sequence = replay.rows().tap().sequences().get(0);
                long first = sequence.after(idBeforeMigration);
                int count = Math.toIntExact(
                        sequence.from(first).takeWhile(id -> id <= lastId).count());
                var ids = new TakenIds(first, lastId, count, count);
                migrations.add(new Migration(migrationIndex, replica.version(), ids));
            }
            migrationIndex = NO_MIGRATION;
        }

        @Override
        public void onOutcome(ReplayedInput input, Outcome outcome) {
            if (input.isTimer() && outcome.isNewResult() && replay.rows().isService()) {
                List<TakenIds> ids = replay.rows().tap().stop().ids();
                if (!ids.equals(TakenIds.NEITHER)) {
                    timers.put(input.number(), ids);
                }
            }
        }
    }
}
