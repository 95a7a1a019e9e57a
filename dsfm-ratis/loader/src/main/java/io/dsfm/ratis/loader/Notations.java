package io.dsfm.ratis.loader;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each column keeps to one notation, such as a decimal mark. It never chooses a reading: a value follows from its
 * own cell, and the other rows can only stop the load.
 */
final class Notations {
    private record Key(String column, Class<?> kind) {}

    private static final class Usage {
        private final Enum<?> notation;
        private final Cell.Refusal firstReadings;
        private Cell.@Nullable Refusal firstDoubt;
        private long certainMinusDoubtful;

        Usage(Enum<?> notation, Cell.Refusal firstReadings) {
            this.notation = notation;
            this.firstReadings = firstReadings;
        }
    }

    private final Map<Key, Usage> columns = new LinkedHashMap<>();

    /**
     * Records the notation in which a cell was read, and refuses the file if its column has another.
     *
     * @param isCertain whether the cell fits no other notation
     * @param readings explains the cell's readings, and the option that decides
     */
    void record(String column, Cell cell, Enum<?> notation, boolean isCertain, Supplier<Cell.Refusal> readings) {
        Usage usage = columns.computeIfAbsent(
                new Key(column, notation.getDeclaringClass()), key -> new Usage(notation, readings.get()));
        if (!usage.notation.equals(notation)) {
            throw cell.refusal("its notation differs from an earlier one; " + usage.firstReadings.getMessage());
        }
        usage.certainMinusDoubtful += isCertain ? 1 : -1;
        if (!isCertain && usage.firstDoubt == null) {
            usage.firstDoubt = readings.get();
        }
    }

    /** Refuses the file unless at least half of the recorded cells of each column were certain. */
    void requireConfirmed() {
        for (Usage usage : columns.values()) {
            // A typo such as 10,00 looks certain, so a decimal mark needs more than half, and thus two cells.
            int margin = usage.notation instanceof Numbers.Decimal ? 1 : 0;
            if (usage.certainMinusDoubtful < margin) {
                throw usage.firstDoubt;
            }
        }
    }
}
