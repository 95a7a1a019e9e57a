package io.dsfm.sample.matching.domain;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A decoded event, for consumers of the result stream. Variants write events with {@link ResultPublisher}. */
public sealed interface Event {

    record SymbolAdded(int symbolId, String name) implements Event {}

    /** An order was accepted as submitted. Its fills follow. */
    record Accepted(long clientId, NewOrder order) implements Event {}

    /** A trade between an incoming order (the taker) and a resting order (the maker). */
    record Filled(
            OrderKey maker,
            long makerLeftLots,
            OrderKey taker,
            long priceTicks,
            long lots,
            long tradeNumber,
            int symbolId,
            Side takerSide)
            implements Event {}

    /** One party's side of a trade. {@code leftLots} is the order's remaining quantity, including hidden lots. */
    record OwnFill(
            OrderKey order,
            long priceTicks,
            long lots,
            long leftLots,
            long tradeNumber,
            int symbolId,
            Side side,
            boolean isMaker)
            implements Event {}

    /** A trade without its parties. */
    record PublicTrade(long priceTicks, long lots, long tradeNumber, int symbolId, Side takerSide) implements Event {}

    /** All or part of an order was cancelled. */
    record Cancelled(OrderKey order, long takenLots, long leftLots, int symbolId, Side side, CancelReason reason)
            implements Event {}

    /** A command was rejected. Unknown ids are 0, and {@code command} is null if its code is unknown. */
    record Rejected(OrderKey order, int symbolId, @Nullable CommandType command, RejectCode code) implements Event {}

    /** An order's price or quantity changed. If the order lost its time priority, its fills follow. */
    record Replaced(OrderKey order, long priceTicks, long quantityLots, int symbolId, Side side, boolean keepsPlace)
            implements Event {}

    /** A stop order was triggered. Its fills follow. */
    record Triggered(OrderKey order, int symbolId, Side side) implements Event {}

    /**
     * A mass cancel removed this many orders. Their owners get one {@link Cancelled} for each, some in later results.
     *
     * @param ownerId whose orders were in the scope; 0 for everybody's
     * @param symbolId 0 for all symbols
     */
    record MassCancelled(long senderId, long ownerId, long orders, int symbolId) implements Event {}

    /** A caller was named as an operator, or withdrawn. */
    record OperatorSet(long senderId, String caller, boolean isOperator) implements Event {}

    /** A symbol was opened, halted or closed. */
    record StateSet(int symbolId, SymbolState state) implements Event {}

    record Configured(Configure terms) implements Event {}

    /** The new state of a price level. A level with no orders has been removed. */
    record Depth(int symbolId, Side side, Answer.Level level) implements Event {}

    /** The new best bid and ask. The price and quantity of an empty side are 0. */
    record TopOfBook(int symbolId, long bidTicks, long bidLots, long askTicks, long askLots) implements Event {}

    /** A trader's report with this number, as FIX text without the session's header. */
    record FixReport(long number, String text) implements Event {

        public byte[] encode() {
            byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(Long.BYTES + utf8.length)
                    .putLong(number)
                    .put(utf8)
                    .array();
        }
    }

    /**
     * Decodes the buffer's remaining bytes without changing its position.
     *
     * @throws IllegalArgumentException if the bytes are not an event of the given type
     */
    static Event decode(int type, ByteBuffer bytes) {
        EventType known = EventType.ofCode(type);
        if (known == null) {
            throw new IllegalArgumentException("the type of an event is unknown: type=" + type);
        }
        boolean isLong = known == EventType.ACCEPTED && bytes.remaining() == EventType.ACCEPTED_LONG_BYTES;
        int sizeBytes = isLong ? EventType.ACCEPTED_LONG_BYTES : known.sizeBytes();
        FieldReader fields = known == EventType.OPERATOR_SET || known == EventType.FIX_REPORT
                ? new FieldReader(known + " event", bytes)
                : new FieldReader(known + " event", bytes, sizeBytes);
        return switch (known) {
            case SYMBOL_ADDED -> new SymbolAdded(fields.intAt(4), fields.nameAt(8, fields.code(0)));
            case ACCEPTED -> new Accepted(fields.longAt(0), accepted(fields, isLong));
            case FILLED -> filled(fields);
            case OWN_FILL -> ownFill(fields);
            case PUBLIC_TRADE ->
                new PublicTrade(
                        fields.longAt(0), fields.longAt(8), fields.longAt(16), fields.intAt(24), side(fields, 28));
            case CANCELLED -> cancelled(fields);
            case REJECTED -> rejected(fields);
            case REPLACED ->
                new Replaced(
                        fields.keyAt(0),
                        fields.longAt(16),
                        fields.longAt(24),
                        fields.intAt(32),
                        side(fields, 36),
                        fields.code(37) == 1);
            case MASS_CANCELLED ->
                new MassCancelled(fields.longAt(0), fields.longAt(8), fields.longAt(16), fields.intAt(24));
            case OPERATOR_SET -> operatorSet(fields);
            case FIX_REPORT -> fixReport(fields.requireAtLeast(sizeBytes), bytes);
            case TRIGGERED -> new Triggered(fields.keyAt(0), fields.intAt(16), side(fields, 20));
            case STATE_SET ->
                new StateSet(fields.intAt(0), fields.known(SymbolState.ofCode(fields.code(4)), fields.code(4)));
            case CONFIGURED ->
                new Configured(new Configure(
                        fields.intAt(0),
                        fields.known(Feed.ofCode(fields.code(24)), fields.code(24)),
                        fields.intAt(4),
                        fields.longAt(8),
                        fields.longAt(16)));
            case DEPTH ->
                new Depth(
                        fields.intAt(20),
                        side(fields, 24),
                        new Answer.Level(fields.longAt(0), fields.longAt(8), fields.intAt(16)));
            case TOP_OF_BOOK ->
                new TopOfBook(
                        fields.intAt(32), fields.longAt(0), fields.longAt(8), fields.longAt(16), fields.longAt(24));
        };
    }

    private static FixReport fixReport(FieldReader fields, ByteBuffer bytes) {
        ByteBuffer text = bytes.slice().position(Long.BYTES);
        return new FixReport(
                fields.longAt(0), StandardCharsets.UTF_8.decode(text).toString());
    }

    private static OperatorSet operatorSet(FieldReader fields) {
        String caller = fields.callerAt(9);
        fields.requireSize(9L + CallerName.sizeBytes(caller));
        return new OperatorSet(fields.longAt(0), caller, fields.code(8) == 1);
    }

    private static Side side(FieldReader fields, int offset) {
        return fields.known(Side.ofCode(fields.code(offset)), fields.code(offset));
    }

    private static NewOrder accepted(FieldReader fields, boolean isLong) {
        return new NewOrder(
                fields.intAt(32),
                fields.longAt(8),
                side(fields, 36),
                fields.known(OrderType.ofCode(fields.code(37)), fields.code(37)),
                fields.known(TimeInForce.ofCode(fields.code(38)), fields.code(38)),
                fields.longAt(16),
                fields.longAt(24),
                isLong ? fields.longAt(40) : NewOrder.NO_PRICE,
                isLong ? fields.longAt(48) : NewOrder.DISPLAY_ALL,
                isLong ? fields.longAt(56) : NewOrder.NO_DEADLINE,
                isLong ? fields.known(SelfTrade.ofCode(fields.code(64)), fields.code(64)) : SelfTrade.ALLOWED);
    }

    private static Filled filled(FieldReader fields) {
        return new Filled(
                fields.keyAt(0),
                fields.longAt(16),
                fields.keyAt(24),
                fields.longAt(40),
                fields.longAt(48),
                fields.longAt(56),
                fields.intAt(64),
                side(fields, 68));
    }

    private static OwnFill ownFill(FieldReader fields) {
        return new OwnFill(
                fields.keyAt(0),
                fields.longAt(24),
                fields.longAt(32),
                fields.longAt(16),
                fields.longAt(40),
                fields.intAt(48),
                side(fields, 52),
                fields.code(53) == 1);
    }

    private static Cancelled cancelled(FieldReader fields) {
        return new Cancelled(
                fields.keyAt(0),
                fields.longAt(16),
                fields.longAt(24),
                fields.intAt(32),
                side(fields, 36),
                fields.known(CancelReason.ofCode(fields.code(37)), fields.code(37)));
    }

    private static Rejected rejected(FieldReader fields) {
        int commandCode = fields.code(20);
        int rejectCode = fields.shortAt(22);
        return new Rejected(
                fields.keyAt(0),
                fields.intAt(16),
                commandCode == 0 ? null : fields.known(CommandType.ofCode(commandCode), commandCode),
                fields.known(RejectCode.ofCode(rejectCode), rejectCode));
    }
}
