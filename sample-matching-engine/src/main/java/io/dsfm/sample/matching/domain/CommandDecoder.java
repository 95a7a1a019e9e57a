package io.dsfm.sample.matching.domain;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Decodes a command and performs all stateless validation. A reusable flyweight: it holds the fields of the last
 * command decoded, and fields that this command lacks are 0 or stale.
 *
 * <p>The enums of frequent commands are kept as their codes. Storing a reference in a long-lived object runs the garbage
 * collector's write barrier, which in G1 includes a memory fence.
 *
 * <p>Threading: one thread. Does not allocate, except for an operator's name and where a method says so.
 */
public final class CommandDecoder {

    private static final byte NO_CODE = 0;

    private final byte[] name = new byte[Limits.MAX_NAME_BYTES];
    private byte code = NO_CODE;
    private int nameBytes;
    private int symbolId;
    private long orderId;
    private byte sideCode = Side.BUY.code();
    private byte orderTypeCode = OrderType.LIMIT.code();
    private byte timeInForceCode = TimeInForce.DAY.code();
    private byte selfTradeCode = SelfTrade.ALLOWED.code();
    private long priceTicks;
    private long quantityLots;
    private long stopPriceTicks;
    private long displayLots;
    private long deadlineNanos;
    private SymbolState state = SymbolState.OPEN;
    private CancelScope scope = CancelScope.OWN;
    private Feed feed = Feed.NONE;
    private int stepTicks;
    private long lowestTicks;
    private long highestTicks;
    private long ownerId;
    private String caller = "";

    /** Like {@link #decode(ByteBuffer, int)}, for a variant that implements only the commands of versions 2 and 3. */
    public RejectCode decode(ByteBuffer input) {
        return decode(input, Venue.AUDIENCES_VERSION);
    }

    /**
     * Decodes the buffer's remaining bytes, which may be arbitrary, without changing its position.
     *
     * @param version the active version, to which later commands are unknown
     * @return {@link RejectCode#NONE} if the command passed all stateless checks
     */
    public RejectCode decode(ByteBuffer input, int version) {
        code = NO_CODE;
        symbolId = 0;
        orderId = 0;
        int length = input.remaining();
        if (length == 0) {
            return RejectCode.EMPTY;
        }
        int start = input.position();
        CommandType known = CommandType.ofCode(input.get(start));
        if (known == null || !known.existsIn(version)) {
            return RejectCode.UNKNOWN_CODE;
        }
        code = known.code();
        if (!(known.hasCaller() ? CallerName.isMessage(input) : known.hasSize(length))) {
            return RejectCode.WRONG_LENGTH;
        }
        return switch (known) {
            case ADD_SYMBOL -> addSymbol(input, start);
            case NEW_ORDER -> newOrder(input, start, length == NewOrder.LONG_SIZE_BYTES);
            case CANCEL -> cancel(input, start);
            case CONFIGURE -> configure(input, start);
            case SET_STATE -> setState(input, start);
            case REPLACE, REPLACE_TOTAL -> replace(input, start);
            case MASS_CANCEL -> massCancel(input, start);
            case CANCEL_FOR -> cancelFor(input, start);
            case MASS_CANCEL_FOR -> massCancelFor(input, start);
            case ADD_OPERATOR, REMOVE_OPERATOR -> setOperator(input, start);
        };
    }

    private RejectCode addSymbol(ByteBuffer input, int start) {
        symbolId = input.getInt(start + 4);
        nameBytes = input.get(start + 1);
        input.get(start + 8, name);
        if (input.getShort(start + 2) != 0) {
            return RejectCode.NOT_ZERO;
        }
        RejectCode nameCheck = SymbolName.check(name, 0, nameBytes);
        if (nameCheck == RejectCode.NOT_ZERO) {
            return nameCheck;
        }
        return symbolId <= 0 ? RejectCode.INVALID_SYMBOL_ID : nameCheck;
    }

    private RejectCode newOrder(ByteBuffer input, int start, boolean isLong) {
        symbolId = input.getInt(start + 4);
        orderId = input.getLong(start + 8);
        priceTicks = input.getLong(start + 16);
        quantityLots = input.getLong(start + 24);
        stopPriceTicks = isLong ? input.getLong(start + 32) : NewOrder.NO_PRICE;
        displayLots = isLong ? input.getLong(start + 40) : NewOrder.DISPLAY_ALL;
        deadlineNanos = isLong ? input.getLong(start + 48) : NewOrder.NO_DEADLINE;
        Side decodedSide = Side.ofCode(input.get(start + 1));
        OrderType decodedType = OrderType.ofCode(input.get(start + 2));
        TimeInForce decodedTime = TimeInForce.ofCode(input.get(start + 3));
        SelfTrade decodedSelfTrade = isLong ? SelfTrade.ofCode(input.get(start + 56)) : SelfTrade.ALLOWED;
        if (isLong && (input.getLong(start + 56) & 0x00ff_ffff_ffff_ffffL) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (orderId <= 0) {
            return RejectCode.INVALID_ORDER_ID;
        }
        if (decodedSide == null) {
            return RejectCode.INVALID_SIDE;
        }
        if (decodedType == null) {
            return RejectCode.INVALID_ORDER_TYPE;
        }
        if (decodedTime == null) {
            return RejectCode.INVALID_TIME_IN_FORCE;
        }
        if (decodedSelfTrade == null) {
            return RejectCode.INVALID_SELF_TRADE;
        }
        sideCode = decodedSide.code();
        orderTypeCode = decodedType.code();
        timeInForceCode = decodedTime.code();
        selfTradeCode = decodedSelfTrade.code();
        RejectCode termsCheck = combination(decodedType, decodedTime);
        return termsCheck == RejectCode.NONE ? quantities(decodedType, decodedTime) : termsCheck;
    }

    private static RejectCode combination(OrderType orderType, TimeInForce timeInForce) {
        if (orderType == OrderType.MARKET && timeInForce.mayRest()) {
            return RejectCode.MARKET_ORDER_CANNOT_REST;
        }
        boolean mayTakeLiquidity = orderType == OrderType.LIMIT || orderType == OrderType.MARKET;
        return mayTakeLiquidity || timeInForce.mayRest() ? RejectCode.NONE : RejectCode.INVALID_COMBINATION;
    }

    private RejectCode quantities(OrderType orderType, TimeInForce timeInForce) {
        if (!(orderType.hasPrice() ? isPrice(priceTicks) : priceTicks == NewOrder.NO_PRICE)) {
            return RejectCode.INVALID_PRICE;
        }
        if (!isQuantity(quantityLots)) {
            return RejectCode.INVALID_QUANTITY;
        }
        if (!(orderType.hasStopPrice() ? isPrice(stopPriceTicks) : stopPriceTicks == NewOrder.NO_PRICE)) {
            return RejectCode.INVALID_STOP_PRICE;
        }
        boolean mayBeIceberg = orderType.hasPrice() && timeInForce.mayRest();
        if (displayLots < 0 || displayLots > (mayBeIceberg ? quantityLots : NewOrder.DISPLAY_ALL)) {
            return RejectCode.INVALID_DISPLAY;
        }
        boolean hasDeadline = timeInForce == TimeInForce.GTT;
        if (!(hasDeadline ? deadlineNanos > 0 : deadlineNanos == NewOrder.NO_DEADLINE)) {
            return RejectCode.INVALID_DEADLINE;
        }
        return RejectCode.NONE;
    }

    private RejectCode cancel(ByteBuffer input, int start) {
        orderId = input.getLong(start + 8);
        quantityLots = input.getLong(start + 16);
        if ((input.getLong(start) & 0x00ff_ffff_ffff_ffffL) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (orderId <= 0) {
            return RejectCode.INVALID_ORDER_ID;
        }
        boolean valid = quantityLots == Cancel.ALL || isQuantity(quantityLots);
        return valid ? RejectCode.NONE : RejectCode.INVALID_QUANTITY;
    }

    private RejectCode configure(ByteBuffer input, int start) {
        symbolId = input.getInt(start + 4);
        stepTicks = input.getInt(start + 8);
        lowestTicks = input.getLong(start + 16);
        highestTicks = input.getLong(start + 24);
        Feed decodedFeed = Feed.ofCode(input.get(start + 1));
        if (input.getShort(start + 2) != 0 || input.getInt(start + 12) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (decodedFeed == null) {
            return RejectCode.INVALID_FEED;
        }
        if (stepTicks < 1 || stepTicks > Limits.MAX_STEP_TICKS) {
            return RejectCode.INVALID_STEP;
        }
        feed = decodedFeed;
        boolean valid = lowestTicks >= 1 && highestTicks >= lowestTicks && highestTicks <= Limits.MAX_PRICE_TICKS;
        return valid ? RejectCode.NONE : RejectCode.INVALID_BAND;
    }

    private RejectCode setState(ByteBuffer input, int start) {
        symbolId = input.getInt(start + 4);
        SymbolState decodedState = SymbolState.ofCode(input.get(start + 1));
        if (input.getShort(start + 2) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (decodedState == null) {
            return RejectCode.INVALID_STATE;
        }
        state = decodedState;
        return RejectCode.NONE;
    }

    private RejectCode replace(ByteBuffer input, int start) {
        orderId = input.getLong(start + 8);
        priceTicks = input.getLong(start + 16);
        quantityLots = input.getLong(start + 24);
        if ((input.getLong(start) & 0x00ff_ffff_ffff_ffffL) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (orderId <= 0) {
            return RejectCode.INVALID_ORDER_ID;
        }
        if (!isPrice(priceTicks)) {
            return RejectCode.INVALID_PRICE;
        }
        return isQuantity(quantityLots) ? RejectCode.NONE : RejectCode.INVALID_QUANTITY;
    }

    private RejectCode massCancel(ByteBuffer input, int start) {
        symbolId = input.getInt(start + 4);
        CancelScope decodedScope = CancelScope.ofCode(input.get(start + 1));
        if (input.getShort(start + 2) != 0) {
            return RejectCode.NOT_ZERO;
        }
        if (decodedScope == null) {
            return RejectCode.INVALID_SCOPE;
        }
        scope = decodedScope;
        boolean valid = scope != CancelScope.OWN || symbolId == MassCancel.NO_SYMBOL;
        return valid ? RejectCode.NONE : RejectCode.INVALID_SYMBOL_ID;
    }

    private RejectCode cancelFor(ByteBuffer input, int start) {
        orderId = input.getLong(start + 8);
        ownerId = input.getLong(start + 16);
        quantityLots = Cancel.ALL;
        if ((input.getLong(start) & 0x00ff_ffff_ffff_ffffL) != 0) {
            return RejectCode.NOT_ZERO;
        }
        return orderId <= 0 ? RejectCode.INVALID_ORDER_ID : RejectCode.NONE;
    }

    private RejectCode massCancelFor(ByteBuffer input, int start) {
        symbolId = input.getInt(start + 4);
        ownerId = input.getLong(start + 8);
        scope = symbolId == MassCancel.NO_SYMBOL ? CancelScope.OWN : CancelScope.OWN_IN_SYMBOL;
        return (input.getInt(start) & 0x00ff_ffff) != 0 ? RejectCode.NOT_ZERO : RejectCode.NONE;
    }

    private RejectCode setOperator(ByteBuffer input, int start) {
        caller = CallerName.get(input, start + 1);
        return CallerName.isValid(caller) ? RejectCode.NONE : RejectCode.INVALID_NAME;
    }

    private static boolean isPrice(long ticks) {
        return ticks >= 1 && ticks <= Limits.MAX_PRICE_TICKS;
    }

    private static boolean isQuantity(long lots) {
        return lots >= 1 && lots <= Limits.MAX_QUANTITY_LOTS;
    }

    /** The command type. Throws if the command code is unknown. */
    public CommandType type() {
        CommandType type = CommandType.ofCode(code);
        if (type == null) {
            throw new IllegalStateException("no command was decoded: type=null");
        }
        return type;
    }

    /** The command code, or 0 if it is unknown. */
    public byte code() {
        return code;
    }

    /** The symbol id; 0 if the command has none or has the wrong length. */
    public int symbolId() {
        return symbolId;
    }

    /** The order id; 0 if the command has none or has the wrong length. */
    public long orderId() {
        return orderId;
    }

    public Side side() {
        return Objects.requireNonNull(Side.ofCode(sideCode));
    }

    public OrderType orderType() {
        return Objects.requireNonNull(OrderType.ofCode(orderTypeCode));
    }

    public TimeInForce timeInForce() {
        return Objects.requireNonNull(TimeInForce.ofCode(timeInForceCode));
    }

    public SelfTrade selfTrade() {
        return Objects.requireNonNull(SelfTrade.ofCode(selfTradeCode));
    }

    /** The limit price, or {@link NewOrder#NO_PRICE}. */
    public long priceTicks() {
        return priceTicks;
    }

    /** The quantity of a new order, the quantity to cancel, or the new remaining or total quantity of an order. */
    public long quantityLots() {
        return quantityLots;
    }

    /**
     * Turns the total quantity of a REPLACE_TOTAL into the order's new remaining quantity, so that the command can go on
     * as a REPLACE. Call it once. If {@link #quantityLots} is then not positive, the order ends.
     */
    public void subtractFilled(long filledLots) {
        quantityLots -= filledLots;
    }

    /** The trader whose orders CANCEL_FOR or MASS_CANCEL_FOR cancels. */
    public long ownerId() {
        return ownerId;
    }

    /** The caller that ADD_OPERATOR or REMOVE_OPERATOR names. */
    public String caller() {
        return caller;
    }

    /** The stop price, or {@link NewOrder#NO_PRICE}. */
    public long stopPriceTicks() {
        return stopPriceTicks;
    }

    /** The peak size of an iceberg order, or {@link NewOrder#DISPLAY_ALL}. */
    public long displayLots() {
        return displayLots;
    }

    /** The expiry time, or {@link NewOrder#NO_DEADLINE}. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Whether the new order needs the long form of the message. */
    public boolean isLong() {
        return (stopPriceTicks | displayLots | deadlineNanos | selfTradeCode) != 0;
    }

    public SymbolState state() {
        return state;
    }

    /** The scope of a mass cancel. For MASS_CANCEL_FOR, "own" means the owner's. */
    public CancelScope scope() {
        return scope;
    }

    public Feed feed() {
        return feed;
    }

    public int stepTicks() {
        return stepTicks;
    }

    public long lowestTicks() {
        return lowestTicks;
    }

    public long highestTicks() {
        return highestTicks;
    }

    /** The symbol's name; allocates. */
    public String symbolName() {
        return SymbolName.get(name, 0, nameBytes);
    }

    /** Returns the last command decoded, which must have been valid; allocates. */
    public Command toCommand() {
        return switch (type()) {
            case ADD_SYMBOL -> new AddSymbol(symbolId, symbolName());
            case NEW_ORDER ->
                new NewOrder(
                        symbolId,
                        orderId,
                        side(),
                        orderType(),
                        timeInForce(),
                        priceTicks,
                        quantityLots,
                        stopPriceTicks,
                        displayLots,
                        deadlineNanos,
                        selfTrade());
            case CANCEL -> new Cancel(orderId, quantityLots);
            case CONFIGURE -> new Configure(symbolId, feed, stepTicks, lowestTicks, highestTicks);
            case SET_STATE -> new SetState(symbolId, state);
            case REPLACE -> new Replace(orderId, priceTicks, quantityLots);
            case MASS_CANCEL -> new MassCancel(scope, symbolId);
            case REPLACE_TOTAL -> new ReplaceTotal(orderId, priceTicks, quantityLots);
            case CANCEL_FOR -> new CancelFor(new OrderKey(ownerId, orderId));
            case MASS_CANCEL_FOR -> new MassCancelFor(ownerId, symbolId);
            case ADD_OPERATOR -> new SetOperator(caller, true);
            case REMOVE_OPERATOR -> new SetOperator(caller, false);
        };
    }
}
