package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.CallerName;
import io.dsfm.sample.matching.domain.Limits;
import java.util.List;

/** A tokenizer for one line of text. Each error names the offending word and what is accepted. */
final class Words {

    private final List<String> words;
    private int next;

    Words(String text) {
        this.words = List.of(text.strip().split("\\s+"));
    }

    /** Returns the next word, or throws with {@code what} as the expected value. */
    String word(String what) {
        if (next == words.size()) {
            throw new IllegalArgumentException(
                    "missing argument: text='" + String.join(" ", words) + "', accepted: " + what);
        }
        return words.get(next++);
    }

    /** Consumes the given keyword, or throws. */
    void require(String accepted) {
        String word = word(accepted);
        if (!word.equals(accepted)) {
            throw new IllegalArgumentException("unexpected word: word='" + word + "', accepted: " + accepted);
        }
    }

    boolean hasMore() {
        return next < words.size();
    }

    /** Throws if any words remain. */
    void end() {
        if (hasMore()) {
            throw new IllegalArgumentException(
                    "too many arguments: word='" + words.get(next) + "', accepted: no more words");
        }
    }

    int symbolId() {
        return (int) number(word("symbol"), "symbol", 1, Integer.MAX_VALUE);
    }

    long orderId() {
        return number(word("order"), "order", 1, Long.MAX_VALUE);
    }

    /** A client id, or the negative id of an authenticated caller. */
    long traderId() {
        String word = word("trader");
        long id = number(word, "trader", -Limits.MAX_TRADERS, Long.MAX_VALUE);
        if (id == 0) {
            throw new IllegalArgumentException("invalid trader: trader='" + word + "', accepted: an id other than 0");
        }
        return id;
    }

    /** Consumes all remaining words, because the subject of a token can contain spaces. */
    String caller() {
        StringBuilder name = new StringBuilder(word("a caller's name"));
        while (hasMore()) {
            name.append(' ').append(word("a caller's name"));
        }
        if (!CallerName.isValid(name.toString())) {
            throw new IllegalArgumentException("invalid caller: caller='" + name + "', accepted: the name of an"
                    + " authenticated caller, such as token:ann, with up to " + Limits.MAX_CALLER_CHARS
                    + " characters");
        }
        return name.toString();
    }

    boolean isNext(String keyword) {
        return hasMore() && words.get(next).equals(keyword);
    }

    static long lots(String text) {
        return number(text, "lots", 1, Limits.MAX_QUANTITY_LOTS);
    }

    static long priceTicks(String text) {
        return number(text, "price", 1, Limits.MAX_PRICE_TICKS);
    }

    static long number(String text, String what, long min, long max) {
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // rejected below
        }
        throw new IllegalArgumentException(
                "invalid " + what + ": " + what + "='" + text + "', accepted: " + min + " to " + max);
    }
}
