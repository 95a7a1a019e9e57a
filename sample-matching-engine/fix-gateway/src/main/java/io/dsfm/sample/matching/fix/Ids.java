package io.dsfm.sample.matching.fix;

import java.io.Serializable;

/** The numbers that the gateway gives out. They start from the journal's creation time, so a new journal repeats none. */
final class Ids implements Serializable {

    private static final long serialVersionUID = 1;

    private static final long IDS_PER_SECOND = 1_000_000_000;

    private long lastOrder;
    private long lastExecution;
    private long lastCommand;

    Ids(long createdSeconds) {
        lastOrder = createdSeconds * IDS_PER_SECOND;
        lastExecution = lastOrder;
    }

    long nextOrder() {
        return ++lastOrder;
    }

    long nextExecution() {
        return ++lastExecution;
    }

    long nextCommand() {
        return ++lastCommand;
    }

    long lastCommand() {
        return lastCommand;
    }

    /** Whether only a later state of this journal can have given out the order id. */
    boolean isAhead(long orderId) {
        return orderId > lastOrder && orderId / IDS_PER_SECOND == lastOrder / IDS_PER_SECOND;
    }
}
