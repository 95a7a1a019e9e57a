package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Revertible;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The state and rules around the order books: who the traders and operators are, which cancellations are still to be
 * reported, and the sequences of the books. Version 2 has none of these, so this class changes nothing while that
 * version is active.
 *
 * <p>A variant that is {@link Revertible} passes those calls on to its venue.
 *
 * <p>Threading: one thread.
 */
public final class Venue implements Revertible {

    /** The version that has only the books. Later versions embed its snapshot format. */
    public static final int BOOKS_VERSION = 2;

    /** The first version with traders and audiences. */
    public static final int AUDIENCES_VERSION = 3;

    /** The first version with operators, long sweeps, mass cancels that act at once, and filled quantities. */
    public static final int OPERATORS_VERSION = 4;

    /** The anonymous client that is an operator until one is named. */
    public static final long FIRST_OPERATOR_CLIENT_ID = 911;

    /** The timer that calls for {@link ResultPublisher#reportingStep}. It is below the timer of every symbol. */
    public static final long REPORTING_TIMER_ID = Integer.MIN_VALUE;

    /* The numbers that a rollback point saves. */
    private static final int SEQUENCE = 0;
    private static final int PUBLIC_SEQUENCE = 1;
    private static final int ACCEPTED_STOPS = 2;
    private static final int TRADERS = 3;

    private final long[] saved = new long[TRADERS + 1];
    private final UndoLog undo = new UndoLog(saved.length);
    private final Traders traders = new Traders();
    private final Operators operators = new Operators(undo);
    private final UnreportedOrders unreported = new UnreportedOrders(undo);
    private int version;
    /** The last accepted command, or timer with an event; 0 if there was none since the version was activated. */
    private long sequence;
    /** The last input with an event for everybody. Under version 3, it equals {@link #sequence}. */
    private long publicSequence;
    /** The stop orders among the accepted orders, since version 4 was activated. */
    private long acceptedStops;

    public Venue(int version) {
        this.version = Math.min(version, OPERATORS_VERSION);
    }

    public void onActiveVersion(int activeVersion) {
        version = Math.min(activeVersion, OPERATORS_VERSION);
    }

    /** The active version of the books, which version 5 leaves at 4. */
    public int version() {
        return version;
    }

    boolean hasAudiences() {
        return version >= AUDIENCES_VERSION;
    }

    boolean hasOperators() {
        return version >= OPERATORS_VERSION;
    }

    /** Whether all that an incoming order trades with one iceberg order is one visit and one trade. */
    public boolean mergesPeaks() {
        return version >= OPERATORS_VERSION;
    }

    /** Whether a mass cancel removes all orders in its scope, however many they are. */
    public boolean cancelsAtOnce() {
        return version >= OPERATORS_VERSION;
    }

    /** The filled quantity of a new order: 0, or {@link Answer.OpenOrder#UNKNOWN_LOTS} before version 4. */
    public long initialFilledLots() {
        return version >= OPERATORS_VERSION ? 0 : Answer.OpenOrder.UNKNOWN_LOTS;
    }

    /** The format of the books in a snapshot, for {@link SnapshotWriter#header} and {@link SnapshotReader#header}. */
    public int booksFormat() {
        return version >= OPERATORS_VERSION ? OPERATORS_VERSION : BOOKS_VERSION;
    }

    Traders traders() {
        return traders;
    }

    Operators operators() {
        return operators;
    }

    UnreportedOrders unreported() {
        return unreported;
    }

    /** The number of orders that mass cancels have removed but not reported. They count towards the limit on orders. */
    public int unreportedOrders() {
        return unreported.count();
    }

    /** Whether an order id is still taken by an unreported order. */
    public boolean isUnreported(long traderId, long orderId) {
        return unreported.contains(traderId, orderId);
    }

    /** Queues an order that a mass cancel has removed. The variant then schedules {@link #REPORTING_TIMER_ID}. */
    public void reportLater(UnreportedOrder order) {
        unreported.add(order);
    }

    /** Returns the id under which the books keep the sender's orders. */
    long traderId(InputContext context) {
        if (!hasAudiences() || context.caller().isEmpty()) {
            return context.clientId();
        }
        return hasOperators() ? traders.idOf(context.caller()) : traders.idOf(context.caller(), context.clientId());
    }

    String callerOf(long traderId) {
        return traders.callerOf(traderId);
    }

    /** Checks that the sender may send a command, which has passed the stateless checks. */
    public RejectCode checkCommand(InputContext context, CommandDecoder command) {
        RejectCode code = checkSender(context, command.type());
        if (code != RejectCode.NONE || !hasOperators() || !needsOperator(command)) {
            return code;
        }
        boolean isAllowed = command.type() == CommandType.ADD_OPERATOR
                ? operators.mayAdd(context.caller(), context.clientId())
                : operators.include(context.caller(), context.clientId());
        return isAllowed ? RejectCode.NONE : RejectCode.NOT_OPERATOR;
    }

    private boolean needsOperator(CommandDecoder command) {
        return switch (command.type()) {
            case NEW_ORDER, CANCEL, REPLACE, REPLACE_TOTAL -> false;
            case ADD_SYMBOL -> operators.areNamed();
            case MASS_CANCEL -> command.scope() == CancelScope.ALL_IN_SYMBOL;
            case CONFIGURE, SET_STATE, CANCEL_FOR, MASS_CANCEL_FOR, ADD_OPERATOR, REMOVE_OPERATOR -> true;
        };
    }

    /** Executes ADD_OPERATOR or REMOVE_OPERATOR, unless it returns the reason for rejecting the command. */
    public RejectCode trySetOperator(InputContext context, CommandDecoder command) {
        return command.type() == CommandType.ADD_OPERATOR
                ? operators.tryAdd(command.caller())
                : operators.tryRemove(command.caller(), context.caller());
    }

    /** The part of {@link #checkCommand} that version 3 has. */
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
        boolean isChange = type == CommandType.CANCEL || type == CommandType.REPLACE;
        boolean isAboutOrder = type == CommandType.NEW_ORDER || isChange && !hasOperators();
        return isAboutOrder && !caller.isEmpty() && !traders.contains(caller);
    }

    void onAccepted(InputContext context, CommandDecoder command) {
        if (hasAudiences() && registers(context.caller(), command.type())) {
            traders.register(traderId(context), context.caller());
        }
        if (hasOperators() && needsOperator(command)) {
            operators.onActed(context.caller());
        }
        onChanged(context);
    }

    void onChanged(InputContext context) {
        if (hasAudiences()) {
            sequence = context.sequence();
        }
        if (!hasOperators()) {
            publicSequence = sequence;
        }
    }

    void onPublicEvent(InputContext context) {
        if (hasOperators()) {
            publicSequence = context.sequence();
        }
    }

    void onStopAccepted() {
        if (hasOperators()) {
            acceptedStops++;
        }
    }

    /**
     * Turns the books' answer to a query into the answer for this caller.
     *
     * @param answer ignored for the queries that version 4 adds, which the venue answers itself
     */
    public Answer answer(String caller, Query query, Answer answer, BookView books) {
        return hasOperators() ? new Disclosure(this, caller).of(query, answer, books) : answer(caller, query, answer);
    }

    /** Turns the books' answer to a query into the answer for this caller, under version 2 or 3. */
    public Answer answer(String caller, Query query, Answer answer) {
        if (!hasAudiences()) {
            return isWholeBook(query) ? new Answer.Rejected(query.queryCode(), RejectCode.INVALID_LEVELS) : answer;
        }
        return new Disclosure(this, caller).ofOrderOrDepth(query, answer);
    }

    static boolean isWholeBook(Query query) {
        return query instanceof Query.Depth depth && depth.levels() == Query.Depth.ALL_LEVELS;
    }

    long publicSequence() {
        return publicSequence;
    }

    long acceptedStops() {
        return acceptedStops;
    }

    public long sequence() {
        return sequence;
    }

    public int traderCount() {
        return traders.count();
    }

    /** Rolls back to an earlier {@link #sequence} and {@link #traderCount}, which is all that version 3 has. */
    public void revertTo(long earlierSequence, int earlierTraderCount) {
        sequence = earlierSequence;
        publicSequence = earlierSequence;
        traders.truncate(earlierTraderCount);
    }

    @Override
    public void revertTo(long point) {
        undo.revertTo(point, saved);
        revertTo(saved[SEQUENCE], (int) saved[TRADERS]);
        publicSequence = saved[PUBLIC_SEQUENCE];
        acceptedStops = saved[ACCEPTED_STOPS];
    }

    @Override
    public void mark(long point) {
        saved[SEQUENCE] = sequence;
        saved[PUBLIC_SEQUENCE] = publicSequence;
        saved[ACCEPTED_STOPS] = acceptedStops;
        saved[TRADERS] = traders.count();
        undo.mark(point, saved);
    }

    @Override
    public void forgetBefore(long point) {
        undo.forgetBefore(point);
    }

    /** The digest of the whole state, given that of the books. */
    public long digest(long booksDigest) {
        return hasAudiences() ? Digest64.append(booksDigest, ownDigest()) : booksDigest;
    }

    private long ownDigest() {
        long digest = Digest64.append(traders.digest(), sequence);
        if (!hasOperators()) {
            return digest;
        }
        digest = Digest64.append(Digest64.append(digest, publicSequence), acceptedStops);
        digest = Digest64.append(digest, operators.digest());
        return Digest64.append(Digest64.append(digest, unreported.count()), unreported.digest());
    }

    /** Writes the part of a snapshot that precedes the books. */
    public void writeSnapshot(OutputStream out) throws IOException {
        if (hasAudiences()) {
            DataOutputStream fields = new DataOutputStream(out);
            fields.writeLong(SnapshotFormat.MAGIC);
            fields.writeInt(version);
            fields.writeLong(sequence);
            traders.write(fields);
            if (hasOperators()) {
                fields.writeLong(publicSequence);
                fields.writeLong(acceptedStops);
                operators.write(fields);
                unreported.write(fields);
            }
            fields.writeLong(ownDigest());
        }
    }

    /** Replaces the state with the part of a snapshot that precedes the books, and drops all rollback points. */
    public void restoreSnapshot(InputStream in) throws IOException {
        undo.clear();
        revertTo(0, 0);
        acceptedStops = 0;
        operators.clear();
        unreported.clear();
        if (!hasAudiences()) {
            return;
        }
        try {
            DataInputStream fields = new DataInputStream(in);
            require("magic", fields.readLong(), SnapshotFormat.MAGIC);
            require("specificationVersion", fields.readInt(), version);
            sequence = fields.readLong();
            SnapshotInput.check(sequence >= 0, "sequence", sequence);
            traders.read(fields, hasOperators());
            publicSequence = sequence;
            if (hasOperators()) {
                restoreVersion4(fields);
            }
            require("digest of the venue", fields.readLong(), ownDigest());
        } catch (EOFException e) {
            throw new IOException("invalid matching engine snapshot: truncated before the books", e);
        }
    }

    private void restoreVersion4(DataInputStream fields) throws IOException {
        publicSequence = fields.readLong();
        SnapshotInput.check(publicSequence >= 0, "publicSequence", publicSequence);
        acceptedStops = fields.readLong();
        SnapshotInput.check(acceptedStops >= 0 && acceptedStops <= Limits.MAX_COUNT, "acceptedStops", acceptedStops);
        operators.read(fields);
        unreported.read(fields);
    }

    private static void require(String what, long found, long expected) throws IOException {
        SnapshotInput.check(found == expected, what, found);
    }
}
