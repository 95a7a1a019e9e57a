package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.Counters;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.SnapshotReader;
import io.dsfm.sample.matching.domain.SnapshotWriter;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.Statistics;
import io.dsfm.sample.matching.domain.SymbolState;
import io.dsfm.sample.matching.domain.SymbolTerms;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.TreeMap;

/**
 * The reference matching engine, written to be read alongside the specification.
 *
 * <p>Invariants: {@link #digest} reflects the current symbols and orders.
 */
final class TreeMatchingEngine implements StateMachine {

    private final int maxRestingOrders;
    private final CommandDecoder command = new CommandDecoder();
    final Venue venue = new Venue(MatchingApplication.SPECIFICATION_VERSION);
    private final ResultPublisher results = new ResultPublisher(command, venue);
    private final StateDigest digest = new StateDigest();
    private final FeedRecorder feed = new FeedRecorder();
    final TreeMap<Integer, Book> books = new TreeMap<>();
    final Orders orders = new Orders(digest, results, feed);
    private final Matcher matcher = new Matcher(orders, digest, results, venue);
    private final MassCancels massCancels = new MassCancels(command, books, orders, venue, results);
    private final Queries queries = new Queries(books, orders);
    private final Checks checks;
    private long acceptedOrders;

    TreeMatchingEngine() {
        this(Limits.MAX_RESTING_ORDERS);
    }

    /** Creates an engine with a lower order limit than the specification's, for tests. */
    TreeMatchingEngine(int maxRestingOrders) {
        this.maxRestingOrders = maxRestingOrders;
        this.checks = new Checks(command, books, orders, matcher, venue, maxRestingOrders);
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        RejectCode garbled = command.decode(input, venue.version());
        long traderId = results.begin(context, outputs);
        matcher.begin(context.timestampNanos());
        if (rejects(garbled) || rejects(venue.checkCommand(context, command))) {
            return;
        }
        switch (command.type()) {
            case ADD_SYMBOL -> addSymbol();
            case NEW_ORDER -> newOrder(traderId, context);
            case CANCEL -> cancel(traderId, CancelReason.CLIENT);
            case CONFIGURE -> configure();
            case SET_STATE -> setState(context);
            case REPLACE, REPLACE_TOTAL -> replace(traderId, context);
            case MASS_CANCEL -> massCancel(traderId, context);
            case CANCEL_FOR -> cancel(command.ownerId(), CancelReason.OPERATOR);
            case MASS_CANCEL_FOR -> massCancel(command.ownerId(), context);
            case ADD_OPERATOR, REMOVE_OPERATOR -> setOperator(context);
        }
    }

    /** Publishes the rejection, if the code is one. */
    private boolean rejects(RejectCode code) {
        if (code != RejectCode.NONE) {
            results.rejected(code);
        }
        return code != RejectCode.NONE;
    }

    private void addSymbol() {
        if (rejects(checks.addSymbol())) {
            return;
        }
        addBook(command.symbolId(), command.symbolName(), SymbolTerms.INITIAL, Statistics.NONE);
        results.symbolAdded();
        results.reply(command.symbolId(), 0, 0, 0);
    }

    private Book addBook(int symbolId, String name, SymbolTerms terms, Statistics statistics) {
        Book book = new Book(symbolId, name, terms, statistics);
        books.put(symbolId, book);
        digest.addSymbol(book.digest());
        return book;
    }

    private void newOrder(long traderId, InputContext context) {
        OrderKey key = new OrderKey(traderId, command.orderId());
        if (rejects(checks.newOrder(key, context.timestampNanos()))) {
            return;
        }
        acceptedOrders++;
        results.accepted();
        Book book = books.get(command.symbolId());
        Order order = new Order(key, book, (NewOrder) command.toCommand(), acceptedOrders);
        order.filledLots = venue.initialFilledLots();
        if (order.isWaiting() && !book.isReached(order)) {
            orders.enter(order);
            matcher.settle(book);
            reply(book, 0, order.leftLots, 0);
            return;
        }
        if (order.isWaiting()) {
            matcher.trigger(order);
        } else {
            matcher.match(order, command.timeInForce());
        }
        settleAndReply(book);
    }

    /** Triggers stop orders, then replies with the incoming order's outcome from before they were triggered. */
    private void settleAndReply(Book book) {
        long filledLots = matcher.filledLots();
        long restingLots = matcher.restingLots();
        matcher.settle(book);
        reply(book, filledLots, restingLots, command.quantityLots() - filledLots - restingLots);
    }

    private void reply(Book book, long filledLots, long restingLots, long cancelledLots) {
        feed.publish(results);
        results.reply(book.symbolId, filledLots, restingLots, cancelledLots);
    }

    private void cancel(long ownerId, CancelReason reason) {
        Order order = orders.find(new OrderKey(ownerId, command.orderId()));
        if (order == null) {
            results.rejected(RejectCode.UNKNOWN_ORDER);
            return;
        }
        boolean all = command.quantityLots() == Cancel.ALL || command.quantityLots() >= order.leftLots;
        long lots = all ? order.leftLots : command.quantityLots();
        if (all) {
            orders.cancel(order, reason);
        } else {
            orders.reduce(order, lots);
            orders.publishCancelled(order, reason, lots, order.leftLots);
        }
        reply(order.book, 0, all ? 0 : order.leftLots, lots);
    }

    private void replace(long traderId, InputContext context) {
        Order order = orders.find(new OrderKey(traderId, command.orderId()));
        if (rejects(checks.replaceable(order, context.timestampNanos())) || order == null) {
            return;
        }
        Book book = order.book;
        if (command.type() == CommandType.REPLACE_TOTAL) {
            command.subtractFilled(order.filledLots);
        }
        if (command.quantityLots() <= 0) {
            orders.cancel(order, CancelReason.TOTAL_FILLED);
            reply(book, 0, 0, order.leftLots);
            return;
        }
        if (checks.keepsPlace(order)) {
            orders.reduce(order, order.leftLots - command.quantityLots());
            results.replaced(book.symbolId, order.side, true);
            matcher.settle(book);
            reply(book, 0, command.quantityLots(), 0);
            return;
        }
        if (rejects(checks.replacement(order))) {
            return;
        }
        orders.leave(order);
        results.replaced(book.symbolId, order.side, false);
        Order replacement = order.replacement(command.priceTicks(), command.quantityLots());
        matcher.match(replacement, TimeInForce.DAY);
        settleAndReply(book);
    }

    private void massCancel(long ownerId, InputContext context) {
        boolean isOneSymbol = command.scope() != CancelScope.OWN;
        if (rejects(isOneSymbol ? checks.knownSymbol() : RejectCode.NONE)) {
            return;
        }
        MassCancels.Outcome outcome = massCancels.execute(ownerId, context.timestampNanos());
        feed.publish(results);
        results.reply(command.symbolId(), 0, outcome.hasMore() ? 1 : 0, outcome.cancelledOrders());
    }

    private void setOperator(InputContext context) {
        if (rejects(venue.trySetOperator(context, command))) {
            return;
        }
        results.operatorSet();
        results.reply(0, 0, 0, 0);
    }

    private void configure() {
        if (rejects(checks.knownSymbol())) {
            return;
        }
        Book book = books.get(command.symbolId());
        SymbolTerms terms = new SymbolTerms(
                book.terms.state(), command.feed(), command.stepTicks(), command.lowestTicks(), command.highestTicks());
        setTerms(book, terms);
        results.configured();
        results.reply(book.symbolId, 0, 0, 0);
    }

    private void setTerms(Book book, SymbolTerms terms) {
        digest.removeSymbol(book.digest());
        book.terms = terms;
        digest.addSymbol(book.digest());
    }

    private void setState(InputContext context) {
        if (rejects(checks.setState())) {
            return;
        }
        Book book = books.get(command.symbolId());
        SymbolTerms old = book.terms;
        setTerms(
                book,
                new SymbolTerms(command.state(), old.feed(), old.stepTicks(), old.lowestTicks(), old.highestTicks()));
        results.stateSet();
        int cancelled = resume(book, context.timestampNanos());
        boolean isClosing = command.state() == SymbolState.CLOSED && book.orders() > 0;
        reply(book, 0, isClosing ? 1 : 0, cancelled);
    }

    /**
     * Triggers an open symbol's stop orders, or cancels a batch of a closed symbol's orders and returns their number.
     */
    private int resume(Book book, long nowNanos) {
        if (book.isOpen()) {
            matcher.settle(book);
        }
        if (book.terms.state() != SymbolState.CLOSED) {
            return 0;
        }
        int cancelled = massCancels.cancelFirst(book.inOrder(results.maxCancels()), CancelReason.SYMBOL_CLOSED);
        if (book.orders() > 0) {
            results.scheduleTimer(Matcher.timerId(book), nowNanos);
        }
        return cancelled;
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        results.beginTimer(context, outputs);
        matcher.begin(context.timestampNanos());
        Order order = orders.ofTimer(timerId);
        boolean isSymbolTimer = timerId < 0 && timerId >= -Integer.MAX_VALUE;
        Book book = isSymbolTimer ? books.get((int) -timerId) : null;
        if (order != null) {
            orders.expire(order);
        } else if (book != null) {
            resume(book, context.timestampNanos());
        } else if (timerId == Venue.REPORTING_TIMER_ID) {
            results.reportingStep(queries, context.timestampNanos());
        }
        feed.publish(results);
        results.endTimer();
    }

    @Override
    public byte[] query(ByteBuffer bytes) {
        return query("", bytes);
    }

    @Override
    public byte[] query(String caller, ByteBuffer bytes) {
        Query query = Query.decode(bytes, venue.version());
        return venue.answer(caller, query, queries.answer(query, counters()), queries)
                .encode();
    }

    @Override
    public void onActiveVersion(int version) {
        venue.onActiveVersion(version);
    }

    Counters counters() {
        return new Counters(
                books.size(), orders.count(), acceptedOrders, matcher.trades, matcher.tradedLots, orders.placings());
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        venue.writeSnapshot(out);
        SnapshotWriter writer = new SnapshotWriter(out);
        writer.header(venue.booksFormat(), counters());
        for (Book book : books.values()) {
            Snapshots.write(book, writer);
        }
        writer.end(digest.value(counters()));
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        venue.restoreSnapshot(in);
        SnapshotReader reader = new SnapshotReader(in);
        Counters counters = reader.header(venue.booksFormat(), maxRestingOrders);
        books.clear();
        digest.clear();
        orders.clear(counters.placings());
        acceptedOrders = counters.acceptedOrders();
        matcher.trades = counters.trades();
        matcher.tradedLots = counters.tradedLots();
        for (int i = 0; i < counters.symbols(); i++) {
            reader.nextSymbol();
            Book book = addBook(reader.symbolId(), reader.symbolName(), reader.terms(), reader.symbolStatistics());
            Snapshots.readOrders(book, reader, orders);
        }
        feed.forget();
        reader.end(digest.value(counters()));
    }

    @Override
    public long digest() {
        return venue.digest(digest.value(counters()));
    }
}
