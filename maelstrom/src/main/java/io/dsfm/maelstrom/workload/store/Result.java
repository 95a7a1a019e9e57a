package io.dsfm.maelstrom.workload.store;

import java.util.List;

/** The result of one step. */
public sealed interface Result {

    record None() implements Result {}

    /** The register or number does not exist. */
    record Absent() implements Result {}

    record Value(byte[] bytes) implements Result {}

    /** A number, a sum or an index. */
    record Count(long number) implements Result {}

    /** List items or register names. */
    record Sequence(List<byte[]> items) implements Result {
        public Sequence {
            items = List.copyOf(items);
        }
    }

    Result NONE = new None();

    Result ABSENT = new Absent();
}
