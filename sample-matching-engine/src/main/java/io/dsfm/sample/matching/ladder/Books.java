package io.dsfm.sample.matching.ladder;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The books, indexed by symbol id and also sorted by it. */
final class Books {

    private final Int2ObjectHashMap<Book> byId = new Int2ObjectHashMap<>();
    private final List<Book> sorted = new ArrayList<>();

    void clear() {
        byId.clear();
        sorted.clear();
    }

    void add(Book book) {
        int at = sorted.size();
        while (at > 0 && sorted.get(at - 1).symbolId > book.symbolId) {
            at--;
        }
        sorted.add(at, book);
        byId.put(book.symbolId, book);
    }

    Book remove(int symbolId) {
        Book book = Objects.requireNonNull(byId.remove(symbolId));
        sorted.remove(book);
        return book;
    }

    @Nullable
    Book find(int symbolId) {
        return byId.get(symbolId);
    }

    int count() {
        return sorted.size();
    }

    /** The book at a zero-based index, in ascending order of symbol id. */
    Book at(int index) {
        return sorted.get(index);
    }
}
