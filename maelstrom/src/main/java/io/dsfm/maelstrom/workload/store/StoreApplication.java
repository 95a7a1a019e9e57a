package io.dsfm.maelstrom.workload.store;

import io.dsfm.statemachine.StateMachineProvider;

/** The application name and the limits that all variants share. */
public abstract class StoreApplication implements StateMachineProvider {

    public static final String NAME = "maelstrom-store";

    /** The bytes that each item of a list counts beyond its own, because its length precedes it. */
    private static final int ITEM_OVERHEAD_BYTES = Integer.BYTES;

    /**
     * An input that reads a list is rejected with {@link Status#TOO_LONG} if the list's size (counting 4 extra bytes
     * per item) plus the input's size exceeds this limit.
     */
    public static final long LIST_BYTES = 256 << 10;

    /** An input is rejected with {@link Status#TOO_LONG} if its reply could exceed this size; see {@link ReplySize}. */
    public static final int REPLY_BYTES = 16 << 20;

    /** The limit on list items in one query result, counting 4 extra bytes per item. Later queries fetch the rest. */
    public static final int ANSWER_BYTES = 4 << 20;

    /** Returns what an item counts towards the limits. */
    public static long itemBytes(byte[] item) {
        return (long) item.length + ITEM_OVERHEAD_BYTES;
    }

    @Override
    public final String application() {
        return NAME;
    }

    @Override
    public final int specificationVersion() {
        return 1;
    }
}
