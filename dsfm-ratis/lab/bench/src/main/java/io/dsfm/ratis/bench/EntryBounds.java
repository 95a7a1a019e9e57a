package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.SizeText;

/**
 * DSFM's batching limits for log entries, as in a node's configuration. Plain Ratis has no equivalent.
 *
 * @param inFlight entries in flight, 1 to {@link Limits#ENTRIES_IN_FLIGHT_MAX}
 * @param inputs inputs per entry, 1 to {@link Limits#ENTRY_INPUTS_MAX}
 * @param sizeBytes bytes of inputs per entry, {@link #BYTES_MIN} to {@link Limits#ENTRY_BYTES_MAX}
 */
public record EntryBounds(int inFlight, int inputs, int sizeBytes) {

    /** An entry must be able to hold one input of the default maximum size. */
    public static final int BYTES_MIN = Limits.DEFAULT.inputBytes() + Limits.ENTRY_OVERHEAD_BYTES;

    public static final EntryBounds DEFAULT = new EntryBounds(
            Limits.DEFAULT.entriesInFlight(), Limits.DEFAULT.entryInputs(), Limits.DEFAULT.entryBytes());

    public static final String IN_FLIGHT_ACCEPTED = "1 to " + Limits.ENTRIES_IN_FLIGHT_MAX;
    public static final String INPUTS_ACCEPTED = "1 to " + Limits.ENTRY_INPUTS_MAX;
    public static final String BYTES_ACCEPTED =
            SizeText.format(BYTES_MIN) + " to " + SizeText.format(Limits.ENTRY_BYTES_MAX);

    /** Rejects the same values as a node's configuration. */
    public EntryBounds {
        OptionCheck.requireRange("entries-in-flight", inFlight, 1, Limits.ENTRIES_IN_FLIGHT_MAX);
        OptionCheck.requireRange("entry-inputs", inputs, 1, Limits.ENTRY_INPUTS_MAX);
        OptionCheck.require(
                sizeBytes >= BYTES_MIN && sizeBytes <= Limits.ENTRY_BYTES_MAX,
                "entry-bytes",
                SizeText.format(sizeBytes),
                BYTES_ACCEPTED);
    }

    public EntryBounds withInFlight(int entries) {
        return new EntryBounds(entries, inputs, sizeBytes);
    }

    public EntryBounds withInputs(int most) {
        return new EntryBounds(inFlight, most, sizeBytes);
    }

    public EntryBounds withSizeBytes(int most) {
        return new EntryBounds(inFlight, inputs, most);
    }

    /** Applies these bounds to a node's limits. */
    Limits of(Limits others) {
        return others.withEntries(sizeBytes, inputs, inFlight);
    }
}
