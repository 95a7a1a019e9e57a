package io.dsfm.service.runtime;

import io.dsfm.service.runtime.SnapshotFormat.Summary;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine's state as another version sees it. It crosses class loaders as a list of JDK types.
 *
 * @param engine the name of the engine that keeps the rows
 * @param store makes the machine give its store away, and returns it as a {@link StoreBridge} function
 * @param sizesBytes by table; empty from earlier versions of this library
 * @param journal makes the machine {@linkplain WriteJournal#giveAway give its journal away}
 */
record SharedState(
        String engine,
        Summary summary,
        Supplier<Object> store,
        Map<String, Long> sizesBytes,
        Supplier<Object> journal) {

    /** For rows whose writes are unknown, as from earlier versions of this library. */
    static final Supplier<Object> NO_JOURNAL = List::of;

    /** Versions of this library with different formats exchange snapshots instead. */
    static final String FORMAT = "dsfm-service/1";

    Object export() {
        return List.of(
                FORMAT, engine, summary.catalog(), summary.rowCounts(), summary.digest(), store, sizesBytes, journal);
    }

    /** Reverses {@link #export}. Returns null for the state of any other kind of machine. */
    @SuppressWarnings("unchecked") // The format fixes the types.
    static @Nullable SharedState from(Object state) {
        if (!(state instanceof List<?> parts) || parts.isEmpty() || !FORMAT.equals(parts.get(0))) {
            return null;
        }
        Summary summary =
                new Summary((byte[]) parts.get(2), (SortedMap<String, Long>) parts.get(3), (Long) parts.get(4));
        Map<String, Long> sizesBytes = parts.size() > 6 ? (Map<String, Long>) parts.get(6) : Map.of();
        Supplier<Object> journal = parts.size() > 7 ? (Supplier<Object>) parts.get(7) : NO_JOURNAL;
        return new SharedState((String) parts.get(1), summary, (Supplier<Object>) parts.get(5), sizesBytes, journal);
    }
}
