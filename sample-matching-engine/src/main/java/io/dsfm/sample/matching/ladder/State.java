package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.domain.Counters;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.Venue;

/**
 * The engine's entire state, with rollback to a mark.
 *
 * <p>Threading: one thread.
 */
final class State {

    /** The number of counters, excluding the symbol and order counts. */
    static final int COUNTERS = 4;

    private static final int ACCEPTED_ORDERS = 0;
    private static final int TRADES = 1;
    private static final int TRADED_LOTS = 2;
    private static final int PLACINGS = 3;

    final Venue venue = new Venue(MatchingApplication.SPECIFICATION_VERSION);
    final Books books = new Books();
    final StateDigest digest = new StateDigest();
    final Levels levels = new Levels();
    final Changes changes = new Changes(levels);
    final Journal journal = new Journal();
    final OrderRecords records = new OrderRecords();
    final Orders orders = new Orders(records, levels, changes, digest, journal);
    private final long[] counters = new long[COUNTERS];
    private final long[] savedBook = new long[Book.WORDS];

    void clear() {
        books.clear();
        orders.clear();
        changes.clear();
        digest.clear();
        journal.clear();
    }

    Book addBook(int symbolId, String name) {
        Book book = new Book(symbolId, name, levels, levels.addLadders(symbolId));
        books.add(book);
        digest.addSymbol(book.digest);
        journal.symbolAdded(symbolId);
        return book;
    }

    void undoSymbol(int symbolId) {
        digest.removeSymbol(books.remove(symbolId).digest);
        levels.undoLadders();
    }

    /** Journals a book's terms and statistics. Call it before changing them. */
    void beforeChange(Book book) {
        if (journal.isOn() && book.savedEpoch != journal.epoch()) {
            book.savedEpoch = journal.epoch();
            book.save(savedBook);
            journal.bookSaved(book.symbolId, savedBook);
        }
    }

    /** Updates the digest. Call it after changing a book's terms or statistics, before the input ends. */
    void afterChange(Book book) {
        digest.removeSymbol(book.digest);
        book.digest = book.currentDigest();
        digest.addSymbol(book.digest);
    }

    void undoBook(int symbolId, long[] words) {
        Book book = books.find(symbolId);
        if (book == null) {
            throw new IllegalStateException("rollback failed, unknown symbol: symbolId=" + symbolId);
        }
        book.load(words);
        afterChange(book);
    }

    /** Counts an accepted order and returns its number. */
    long nextAccepted() {
        return ++counters[ACCEPTED_ORDERS];
    }

    long nextArrival() {
        return ++counters[PLACINGS];
    }

    /** Counts a trade and returns its number. */
    long nextTrade(long lots) {
        counters[TRADED_LOTS] += lots;
        return ++counters[TRADES];
    }

    /** Whether an order of this size could overflow the traded-lots counter. */
    boolean couldOverflow(long lots) {
        return lots > Long.MAX_VALUE - counters[TRADED_LOTS];
    }

    Counters counters() {
        return new Counters(
                books.count(),
                orders.count(),
                counters[ACCEPTED_ORDERS],
                counters[TRADES],
                counters[TRADED_LOTS],
                counters[PLACINGS]);
    }

    void counters(Counters given) {
        counters[ACCEPTED_ORDERS] = given.acceptedOrders();
        counters[TRADES] = given.trades();
        counters[TRADED_LOTS] = given.tradedLots();
        counters[PLACINGS] = given.placings();
    }

    /** The digest of the books, without the venue. */
    long digest() {
        return digest.value(counters());
    }

    void mark(long point) {
        journal.mark(point, counters);
        venue.mark(point);
    }

    void revertTo(long point) {
        int mark = journal.markOf(point);
        while (journal.hasStepsSince(mark)) {
            journal.undoLast(this);
        }
        journal.returnTo(mark, counters);
        venue.revertTo(point);
    }

    void forgetBefore(long point) {
        journal.forgetBefore(point);
        venue.forgetBefore(point);
    }
}
