package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The state and rules around the order books: who the traders are, what a query may show them, and the sequence of the
 * books. Version 2 has none of these, so this class changes nothing while that version is active.
 *
 * <p>Threading: one thread.
 */
public final class Venue {

    /** The version that has only the books. Later versions embed its snapshot format. */
    public static final int BOOKS_VERSION = 2;

    /** The first version with traders and audiences. */
    public static final int AUDIENCES_VERSION = 3;

    private final Traders traders = new Traders();
    private int version;
    /** The last accepted command, or timer with an event; 0 if there was none since the version was activated. */
    private long sequence;

    public Venue(int version) {
        this.version = version;
    }

    public void onActiveVersion(int activeVersion) {
        version = activeVersion;
    }

    boolean hasAudiences() {
        return version >= AUDIENCES_VERSION;
    }

    /** Returns the id under which the books keep the sender's orders. */
    long traderId(InputContext context) {
        boolean isNamed = hasAudiences() && !context.caller().isEmpty();
        return isNamed ? traders.idOf(context.caller(), context.clientId()) : context.clientId();
    }

    String callerOf(long traderId) {
        return traders.callerOf(traderId);
    }

    /** Checks that the sender may send a command, which has passed the stateless checks. */
    public RejectCode checkSender(InputContext context, CommandType type) {
        if (!hasAudiences()) {
            return RejectCode.NONE;
        }
        String caller = context.caller();
        if (caller.isEmpty()) {
            return callerOf(context.clientId()).isEmpty() ? RejectCode.NONE : RejectCode.FOREIGN_CLIENT_ID;
        }
        if (caller.length() > Limits.MAX_CALLER_CHARS) {
            return RejectCode.CALLER_TOO_LONG;
        }
        boolean isFull = traders.count() == Limits.MAX_TRADERS;
        return isFull && registers(caller, type) ? RejectCode.TOO_MANY_TRADERS : RejectCode.NONE;
    }

    private boolean registers(String caller, CommandType type) {
        boolean isAboutOrder =
                type == CommandType.NEW_ORDER || type == CommandType.CANCEL || type == CommandType.REPLACE;
        return isAboutOrder && !caller.isEmpty() && !traders.contains(caller);
    }

    void onAccepted(InputContext context, CommandType type) {
        if (hasAudiences() && registers(context.caller(), type)) {
            traders.register(traderId(context), context.caller());
        }
        onChanged(context);
    }

    void onChanged(InputContext context) {
        if (hasAudiences()) {
            sequence = context.sequence();
        }
    }

    /** Turns the books' answer to a query into the answer for this caller. */
    public Answer answer(String caller, Query query, Answer answer) {
        boolean isWholeBook = query instanceof Query.Depth depth && depth.levels() == Query.Depth.ALL_LEVELS;
        if (!hasAudiences()) {
            return isWholeBook ? new Answer.Rejected(query.queryCode(), RejectCode.INVALID_LEVELS) : answer;
        }
        // Clients of version 2 send the other depth queries too, and cannot decode a longer answer.
        if (isWholeBook && answer instanceof Answer.Depth depth) {
            return new Answer.Depth(depth.symbolId(), depth.bids(), depth.asks(), sequence);
        }
        return answer instanceof Answer.Order order ? visiblePart(caller, order) : answer;
    }

    private Answer visiblePart(String caller, Answer.Order order) {
        Answer unknown = new Answer.Rejected(Query.Order.CODE, RejectCode.UNKNOWN_ORDER);
        if (!caller.equals(callerOf(order.key().clientId()))) {
            return unknown;
        }
        if (!caller.isEmpty()) {
            return order;
        }
        // A query has no client id, so an anonymous owner cannot be told from other anonymous clients.
        boolean isWaiting = order.stopPriceTicks() != NewOrder.NO_PRICE;
        return isWaiting ? unknown : order.displayedPart();
    }

    public long sequence() {
        return sequence;
    }

    public int traderCount() {
        return traders.count();
    }

    /** Rolls back to an earlier {@link #sequence} and {@link #traderCount}. */
    public void revertTo(long earlierSequence, int earlierTraderCount) {
        sequence = earlierSequence;
        traders.truncate(earlierTraderCount);
    }

    /** The digest of the whole state, given that of the books. */
    public long digest(long booksDigest) {
        return hasAudiences() ? Digest64.append(booksDigest, ownDigest()) : booksDigest;
    }

    private long ownDigest() {
        return Digest64.append(traders.digest(), sequence);
    }

    /** Writes the part of a snapshot that precedes the books. */
    public void writeSnapshot(OutputStream out) throws IOException {
        if (hasAudiences()) {
            DataOutputStream fields = new DataOutputStream(out);
            fields.writeLong(SnapshotFormat.MAGIC);
            fields.writeInt(version);
            fields.writeLong(sequence);
            traders.write(fields);
            fields.writeLong(ownDigest());
        }
    }

    /** Replaces the state with the part of a snapshot that precedes the books. */
    public void restoreSnapshot(InputStream in) throws IOException {
        revertTo(0, 0);
        if (!hasAudiences()) {
            return;
        }
        try {
            DataInputStream fields = new DataInputStream(in);
            require("magic", fields.readLong(), SnapshotFormat.MAGIC);
            require("specificationVersion", fields.readInt(), version);
            sequence = fields.readLong();
            SnapshotInput.check(sequence >= 0, "sequence", sequence);
            traders.read(fields);
            require("digest of the venue", fields.readLong(), ownDigest());
        } catch (EOFException e) {
            throw new IOException("invalid matching engine snapshot: truncated before the books", e);
        }
    }

    private static void require(String what, long found, long expected) throws IOException {
        SnapshotInput.check(found == expected, what, found);
    }
}
