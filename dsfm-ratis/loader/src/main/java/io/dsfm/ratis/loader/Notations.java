package io.dsfm.ratis.loader;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects the {@link Evidence} of a whole file. It never chooses a reading: a value follows from its own cell, the file's format
 * and the options. The other rows can only confirm that reading, or stop the load.
 */
final class Notations {
    private record Key(Enum<?> reading, String scope) {}

    private final Map<Key, Evidence> readings = new LinkedHashMap<>();
    private boolean hasLooseRows;

    /** Returns the evidence for a reading that applies to the whole file. */
    Evidence of(Enum<?> reading) {
        return of(reading, "");
    }

    /** Returns the evidence for a reading that applies to one column or one word. */
    Evidence of(Enum<?> reading, String scope) {
        return readings.computeIfAbsent(new Key(reading, scope), key -> new Evidence());
    }

    /** Records that a cell was read in one of an enum's notations, which its column must not mix. */
    Evidence useOnly(Enum<?> notation, Cell cell, Supplier<Cell.Refusal> ambiguity) {
        Evidence used = of(notation, cell.column());
        used.assume(ambiguity);
        for (Enum<?> other : notation.getDeclaringClass().getEnumConstants()) {
            if (!other.equals(notation)) {
                of(other, cell.column()).contradict(cell);
            }
        }
        return used;
    }

    /** See {@link RowFile#hasLooseRows}. */
    void onLooseRow() {
        hasLooseRows = true;
    }

    boolean hasLooseRows() {
        return hasLooseRows;
    }

    /** Call this after the last row. It refuses the file if a reading is contradicted, or lacks its confirmation. */
    void requireSettled(Consumer<String> notices) {
        readings.values().forEach(evidence -> evidence.requireSettled(notices));
    }
}
