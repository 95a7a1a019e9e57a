package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the events and the reply of one input, in the layouts of the specification. For a command, call
 * {@link #begin}, publish events and timers in order, and finish with {@link #reply} or {@link #rejected}. For a timer,
 * call {@link #beginTimer} and finish with {@link #endTimer}.
 *
 * <p>Threading: one thread. Reused across inputs; only a new symbol, trader or operator and a reporting step allocate.
 */
public final class ResultPublisher {

    /** Where the anonymous part of FILLED starts: price, lots, trade number, symbol and side. */
    private static final int TRADE_OFFSET = 40;

    /** By symbol, then bids before asks, then from the best price. */
    private static final Comparator<UnreportedOrder> FEED_ORDER = Comparator.comparingInt(UnreportedOrder::symbolId)
            .thenComparing(UnreportedOrder::side)
            .thenComparingLong(order -> order.side() == Side.BUY ? -order.priceTicks() : order.priceTicks());

    private final byte[] event = new byte[EventType.ACCEPTED_LONG_BYTES];
    private final byte[] filled = new byte[EventType.FILLED.sizeBytes()];
    private final byte[] cancelled = new byte[EventType.CANCELLED.sizeBytes()];
    private final byte[] reply = new byte[Reply.SIZE_BYTES];
    private final CommandDecoder command;
    private final Venue venue;
    private final EventRouter router;
    /** Use {@link #outputs()}, so that stray output between inputs throws. */
    private @Nullable Outputs lastOutputs;

    private boolean isInInput;

    /** Null in a variant that implements only version 2. */
    private @Nullable InputContext context;

    private long clientId;
    private long takerLeftLots;
    private boolean hasEvents;

    /** Creates a publisher for a variant that implements only version 2. */
    public ResultPublisher(CommandDecoder command) {
        this(command, new Venue(Venue.BOOKS_VERSION));
    }

    /** Creates a publisher that follows the venue's version, and reports accepted inputs to the venue. */
    public ResultPublisher(CommandDecoder command, Venue venue) {
        this.command = command;
        this.venue = venue;
        this.router = new EventRouter(venue);
    }

    /** The active version's {@link Limits#MAX_VISITS_PER_ORDER}. */
    public int maxFills() {
        if (venue.mergesPeaks()) {
            return Limits.MAX_VISITS_PER_ORDER;
        }
        return venue.hasAudiences() ? Limits.MAX_FILLS_PER_ORDER : Limits.VERSION_2_MAX_FILLS;
    }

    /** The active version's {@link Limits#MAX_VISITS_BEFORE_TRIGGER}. */
    public int maxVisitsBeforeTrigger() {
        return venue.mergesPeaks() ? Limits.MAX_VISITS_BEFORE_TRIGGER : maxFills();
    }

    /** The active version's {@link Limits#MAX_CANCELS_PER_INPUT}. */
    public int maxCancels() {
        return venue.hasAudiences() ? Limits.MAX_CANCELS_PER_INPUT : Limits.VERSION_2_MAX_CANCELS;
    }

    /** Starts the output of the current command, and returns the sender's trader id. */
    public long begin(InputContext input, Outputs sink) {
        begin(venue.traderId(input), sink);
        if (context != input) { // see open
            context = input;
        }
        router.begin(clientId);
        return clientId;
    }

    /** Starts the output of the current command, in a variant that implements only version 2. */
    public void begin(long sender, Outputs sink) {
        clientId = sender;
        open(sink);
    }

    /** Starts the output of a timer, which has no reply. */
    public void beginTimer(InputContext input, Outputs sink) {
        begin(input, sink);
        hasEvents = false;
    }

    /** Starts the output of a timer, in a variant that implements only version 2. */
    public void beginTimer(Outputs sink) {
        open(sink);
    }

    public void endTimer() {
        if (context != null && hasEvents) {
            venue.onChanged(context);
        }
        isInInput = false;
    }

    /** DSFM reuses its objects for the next input. Storing them again would only run the collector's write barrier. */
    private void open(Outputs sink) {
        if (lastOutputs != sink) {
            lastOutputs = sink;
        }
        isInInput = true;
    }

    private Outputs outputs() {
        if (!isInInput || lastOutputs == null) {
            throw new IllegalStateException("output outside of an input: call begin or beginTimer first");
        }
        return lastOutputs;
    }

    public void symbolAdded() {
        byte[] bytes = new byte[EventType.SYMBOL_ADDED.sizeBytes()];
        bytes[0] = (byte) SymbolName.put(bytes, 8, command.symbolName());
        BigEndian.putInt(bytes, 4, command.symbolId());
        publish(EventType.SYMBOL_ADDED, bytes);
    }

    public void configured() {
        byte[] bytes = event;
        BigEndian.putInt(bytes, 0, command.symbolId());
        BigEndian.putInt(bytes, 4, command.stepTicks());
        BigEndian.putLong(bytes, 8, command.lowestTicks());
        BigEndian.putLong(bytes, 16, command.highestTicks());
        BigEndian.putLong(bytes, 24, 0);
        bytes[24] = command.feed().code();
        publish(EventType.CONFIGURED, bytes);
    }

    public void stateSet() {
        byte[] bytes = event;
        BigEndian.putInt(bytes, 0, command.symbolId());
        BigEndian.putInt(bytes, 4, 0);
        bytes[4] = command.state().code();
        publish(EventType.STATE_SET, bytes);
    }

    /** Publishes ACCEPTED, and makes the new order the taker of subsequent fills. */
    public void accepted() {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, clientId);
        BigEndian.putLong(bytes, 8, command.orderId());
        BigEndian.putLong(bytes, 16, command.priceTicks());
        BigEndian.putLong(bytes, 24, command.quantityLots());
        BigEndian.putInt(bytes, 32, command.symbolId());
        bytes[36] = command.side().code();
        bytes[37] = command.orderType().code();
        bytes[38] = command.timeInForce().code();
        bytes[39] = 0;
        int length = EventType.ACCEPTED.sizeBytes();
        if (command.isLong()) {
            BigEndian.putLong(bytes, 40, command.stopPriceTicks());
            BigEndian.putLong(bytes, 48, command.displayLots());
            BigEndian.putLong(bytes, 56, command.deadlineNanos());
            BigEndian.putLong(bytes, 64, 0);
            bytes[64] = command.selfTrade().code();
            length = EventType.ACCEPTED_LONG_BYTES;
        }
        publish(EventType.ACCEPTED, bytes, length);
        if (command.orderType().hasStopPrice()) {
            venue.onStopAccepted();
        }
        taker(clientId, command.orderId(), command.symbolId(), command.side());
    }

    /** Publishes REPLACED with the command's price and quantity, and makes the order the taker of subsequent fills. */
    public void replaced(int symbolId, Side side, boolean keepsPlace) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, clientId);
        BigEndian.putLong(bytes, 8, command.orderId());
        BigEndian.putLong(bytes, 16, command.priceTicks());
        BigEndian.putLong(bytes, 24, command.quantityLots());
        BigEndian.putInt(bytes, 32, symbolId);
        BigEndian.putInt(bytes, 36, 0);
        bytes[36] = side.code();
        bytes[37] = (byte) (keepsPlace ? 1 : 0);
        publish(EventType.REPLACED, bytes);
        taker(clientId, command.orderId(), symbolId, side);
    }

    /** Publishes TRIGGERED, and makes the stop order the taker of subsequent fills. */
    public void triggered(long ownerId, long orderId, int symbolId, Side side) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, ownerId);
        BigEndian.putLong(bytes, 8, orderId);
        BigEndian.putInt(bytes, 16, symbolId);
        BigEndian.putInt(bytes, 20, 0);
        bytes[20] = side.code();
        publish(EventType.TRIGGERED, bytes);
        taker(ownerId, orderId, symbolId, side);
    }

    private void taker(long takerClientId, long orderId, int symbolId, Side side) {
        BigEndian.putLong(filled, 24, takerClientId);
        BigEndian.putLong(filled, 32, orderId);
        BigEndian.putInt(filled, 64, symbolId);
        filled[68] = side.code();
    }

    /** Sets the maker of the next fill, and its remaining quantity after that fill. */
    public ResultPublisher maker(long makerClientId, long makerOrderId, long leftLots) {
        BigEndian.putLong(filled, 0, makerClientId);
        BigEndian.putLong(filled, 8, makerOrderId);
        BigEndian.putLong(filled, 16, leftLots);
        return this;
    }

    /** Sets the taker's remaining quantity after the next fill. */
    public ResultPublisher takerLeft(long leftLots) {
        takerLeftLots = leftLots;
        return this;
    }

    /** Publishes a fill between the current taker and {@link #maker}. */
    public void filled(long priceTicks, long lots, long tradeNumber) {
        BigEndian.putLong(filled, 40, priceTicks);
        BigEndian.putLong(filled, 48, lots);
        BigEndian.putLong(filled, 56, tradeNumber);
        publish(EventType.FILLED, filled);
        if (router.hasAudiences()) {
            ownFill(true);
            ownFill(false);
            publicTrade();
        }
    }

    /** Publishes one party's side of the last FILLED. */
    private void ownFill(boolean isMaker) {
        byte[] bytes = event;
        System.arraycopy(filled, isMaker ? 0 : 24, bytes, 0, 16); // clientId and orderId
        BigEndian.putLong(bytes, 16, isMaker ? BigEndian.getLong(filled, 16) : takerLeftLots);
        System.arraycopy(filled, TRADE_OFFSET, bytes, 24, EventType.PUBLIC_TRADE.sizeBytes());
        Side takerSide = Objects.requireNonNull(Side.ofCode(filled[68]));
        bytes[52] = (isMaker ? takerSide.opposite() : takerSide).code();
        bytes[53] = (byte) (isMaker ? 1 : 0);
        publish(EventType.OWN_FILL, bytes);
    }

    private void publicTrade() {
        System.arraycopy(filled, TRADE_OFFSET, event, 0, EventType.PUBLIC_TRADE.sizeBytes());
        publish(EventType.PUBLIC_TRADE, event);
    }

    /** Sets the order that the next {@link #cancelled} call refers to. */
    public ResultPublisher order(long ownerId, long orderId, int symbolId, Side side) {
        BigEndian.putLong(cancelled, 0, ownerId);
        BigEndian.putLong(cancelled, 8, orderId);
        BigEndian.putInt(cancelled, 32, symbolId);
        cancelled[36] = side.code();
        return this;
    }

    /** Publishes CANCELLED for the current {@link #order}. */
    public void cancelled(CancelReason reason, long takenLots, long leftLots) {
        BigEndian.putLong(cancelled, 16, takenLots);
        BigEndian.putLong(cancelled, 24, leftLots);
        cancelled[37] = reason.code();
        publish(EventType.CANCELLED, cancelled);
    }

    /** Publishes MASS_CANCELLED. {@code ownerId} is ignored if the scope has everybody's orders. */
    public void massCancelled(long ownerId, long orders) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, clientId);
        BigEndian.putLong(bytes, 8, command.scope() == CancelScope.ALL_IN_SYMBOL ? 0 : ownerId);
        BigEndian.putLong(bytes, 16, orders);
        BigEndian.putInt(bytes, 24, command.symbolId());
        BigEndian.putInt(bytes, 28, 0);
        publish(EventType.MASS_CANCELLED, bytes);
    }

    /** Publishes all that {@link Venue#REPORTING_TIMER_ID} causes: the next reports, the timer calls and the feed. */
    public void reportingStep(BookView books, long nowNanos) {
        UnreportedOrders unreported = venue.unreported();
        Set<UnreportedOrder> onePerLevel = new TreeSet<>(FEED_ORDER);
        for (int left = Math.min(unreported.count(), maxCancels()); left > 0; left--) {
            UnreportedOrder order = unreported.take();
            if (order.timerId() != 0) {
                cancelTimer(order.timerId());
            }
            order(order.key().clientId(), order.key().orderId(), order.symbolId(), order.side())
                    .cancelled(CancelReason.MASS_CANCEL, order.leftLots(), 0);
            if (order.priceTicks() != NewOrder.NO_PRICE) {
                onePerLevel.add(order);
            }
        }
        if (unreported.count() > 0) {
            scheduleTimer(Venue.REPORTING_TIMER_ID, nowNanos);
        }
        for (UnreportedOrder order : onePerLevel) {
            Answer.Level level = books.levelInFeed(order.symbolId(), order.side(), order.priceTicks());
            if (level != null) {
                depth(order.symbolId(), order.side(), order.priceTicks(), level.lots(), (int) level.orders());
            }
        }
    }

    public void operatorSet() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + 1 + CallerName.sizeBytes(command.caller()))
                .putLong(clientId)
                .put((byte) (command.type() == CommandType.ADD_OPERATOR ? 1 : 0));
        publish(EventType.OPERATOR_SET, CallerName.put(bytes, command.caller()).array(), bytes.capacity());
    }

    /** Publishes the new state of a price level. Zero orders means that the level was removed. */
    public void depth(int symbolId, Side side, long priceTicks, long lots, int orders) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, priceTicks);
        BigEndian.putLong(bytes, 8, lots);
        BigEndian.putInt(bytes, 16, orders);
        BigEndian.putInt(bytes, 20, symbolId);
        BigEndian.putLong(bytes, 24, 0);
        bytes[24] = side.code();
        publish(EventType.DEPTH, bytes);
    }

    /** Publishes the new best bid and ask. The price and quantity of an empty side are 0. */
    public void topOfBook(int symbolId, long bidTicks, long bidLots, long askTicks, long askLots) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, bidTicks);
        BigEndian.putLong(bytes, 8, bidLots);
        BigEndian.putLong(bytes, 16, askTicks);
        BigEndian.putLong(bytes, 24, askLots);
        BigEndian.putInt(bytes, 32, symbolId);
        BigEndian.putInt(bytes, 36, 0);
        publish(EventType.TOP_OF_BOOK, bytes);
    }

    public void scheduleTimer(long timerId, long deadlineNanos) {
        outputs().scheduleTimer(timerId, deadlineNanos);
    }

    public void cancelTimer(long timerId) {
        outputs().cancelTimer(timerId);
    }

    /** Finishes an accepted command with its reply. */
    public void reply(int symbolId, long filledLots, long restingLots, long cancelledLots) {
        if (context != null) {
            venue.onAccepted(context, command);
        }
        writeReply(RejectCode.NONE, symbolId, filledLots, restingLots, cancelledLots);
    }

    /** Finishes a rejected command with a REJECTED event and the reply. */
    public void rejected(RejectCode code) {
        byte[] bytes = event;
        BigEndian.putLong(bytes, 0, clientId);
        BigEndian.putLong(bytes, 8, command.orderId());
        BigEndian.putInt(bytes, 16, command.symbolId());
        bytes[20] = command.code();
        bytes[21] = 0;
        BigEndian.putShort(bytes, 22, code.code());
        publish(EventType.REJECTED, bytes);
        writeReply(code, command.symbolId(), 0, 0, 0);
    }

    private void publish(EventType type, byte[] bytes) {
        publish(type, bytes, type.sizeBytes());
    }

    private void publish(EventType type, byte[] bytes, int length) {
        hasEvents = true;
        router.send(outputs(), context, type, bytes, length);
    }

    private void writeReply(RejectCode code, int symbolId, long filledLots, long restingLots, long cancelledLots) {
        byte[] bytes = reply;
        bytes[0] = command.code();
        BigEndian.putShort(bytes, 2, code.code());
        BigEndian.putInt(bytes, 4, symbolId);
        BigEndian.putLong(bytes, 8, command.orderId());
        BigEndian.putLong(bytes, 16, filledLots);
        BigEndian.putLong(bytes, 24, restingLots);
        BigEndian.putLong(bytes, 32, cancelledLots);
        outputs().reply(bytes, 0, Reply.SIZE_BYTES);
        isInInput = false;
    }
}
