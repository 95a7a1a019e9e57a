package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.stored.impact.ImpactListener.Origin;
import io.dsfm.ratis.stored.impact.ImpactListener.RowDifference;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.RowKey;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the rows and pending timers of the group's service with those of a {@link Fork}, at the end of a replay. */
record RowComparison(LiveRows actual, LiveRows fixed, Causes causes) {

    /** Passes on the rows that differ, table by table. */
    void forEachDifference(Consumer<RowDifference> differences) {
        actual.addTimerTables();
        fixed.addTimerTables();
        Map<String, TableInfo> tables = new TreeMap<>(fixed.tables);
        tables.putAll(actual.tables);
        tables.keySet().removeIf(name -> !actual.isCompared(name) && !fixed.isCompared(name));
        tables.values().forEach(table -> compare(table, differences));
    }

    private void compare(TableInfo table, Consumer<RowDifference> differences) {
        String name = table.getName();
        actual.forEach(name, (key, actualRow) -> {
            byte[] fixedRow = fixed.get(name, key);
            if (!Arrays.equals(actualRow, fixedRow)) {
                differences.accept(difference(table, key, actualRow, fixedRow));
            }
        });
        fixed.forEach(name, (key, fixedRow) -> {
            if (actual.get(name, key) == null) {
                differences.accept(difference(table, key, null, fixedRow));
            }
        });
    }

    private RowDifference difference(
            TableInfo table, byte[] key, byte @Nullable [] actualRow, byte @Nullable [] fixedRow) {
        String name = table.getName();
        Causes.Cause cause = causes.of(new RowKey(name, key));
        return new RowDifference(
                name,
                actual.format().key(table.getKeyType(), key),
                actual.json(name, actualRow),
                fixed.json(name, fixedRow),
                Origin.of(cause.isDirect()),
                cause.sequence());
    }
}
