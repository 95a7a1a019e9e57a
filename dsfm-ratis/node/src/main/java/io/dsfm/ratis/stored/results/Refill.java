package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;

/**
 * Results that have been computed again for the end of a gap, or for all of it. They stay in separate files until the chain digest has
 * shown that they lead up to the stored ones.
 *
 * <p>Threading: one thread.
 */
final class Refill {

    /** Where results come from. Only one source's own next result can confirm its earlier ones. */
    enum Source {
        MEMORY,
        INSTANCES,
        SPARE_MACHINE
    }

    private final Source source;
    private final Gap gap;
    private final DiskLog staged;
    private long nextSequence;

    Refill(Source source, Gap gap, long firstSequence, DiskLog staged) {
        this.source = source;
        this.gap = gap;
        this.nextSequence = firstSequence;
        this.staged = staged;
    }

    Gap gap() {
        return gap;
    }

    DiskLog staged() {
        return staged;
    }

    boolean expects(Source from, long sequence) {
        return from == source && sequence == nextSequence;
    }

    /** Takes the expected record. The one after the gap is not stored. */
    void add(byte[] record, int length) throws IOException {
        if (gap.contains(ResultCodec.sequence(record))) {
            staged.append(record, length);
        }
        nextSequence++;
    }
}
