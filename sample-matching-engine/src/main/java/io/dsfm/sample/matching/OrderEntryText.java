package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.FixText;
import io.dsfm.sample.matching.orderentry.Outcome;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The text form of order entry's messages. An operator types only {@code bar} and {@code unbar}. */
final class OrderEntryText {

    static final String SYNTAX = "bar|unbar CALLER                        as in: bar ann.traders.example.org";

    private OrderEntryText() {}

    /** Returns null if the text is another command. */
    static @Nullable EntryInput parse(String text) {
        if (!text.strip().matches("(?s)(bar|unbar)(\\s.*)?")) {
            return null;
        }
        Words words = new Words(text);
        boolean isBarred = words.word("bar or unbar").equals("bar");
        return new EntryInput.Bar(words.caller(), isBarred);
    }

    /** Leaves out the tokens. */
    static String input(ByteBuffer bytes) {
        EntryInput input = EntryInput.decode(bytes);
        if (input instanceof EntryInput.Bar bar) {
            return (bar.isBarred() ? "bar " : "unbar ") + bar.caller();
        }
        if (input instanceof EntryInput.ForTrader forTrader) {
            return "gateway step=" + forTrader.number() + " "
                    + printable(forTrader.step().toString());
        }
        return "gateway " + input.getClass().getSimpleName();
    }

    static String reply(ByteBuffer bytes) {
        Outcome outcome = Outcome.decode(bytes);
        if (outcome.status() == Outcome.Status.DONE_BUT_UNKNOWN) {
            return "accepted, but this caller has never had an order; check its name";
        }
        return outcome.isDone() ? "accepted value=" + outcome.value() : "rejected " + outcome.status();
    }

    static String report(Event.FixReport report) {
        return "fix-report number=" + report.number() + " " + printable(report.text());
    }

    private static String printable(String text) {
        return text.replace(FixText.SEPARATOR, '|').replaceAll("\\p{Cntrl}", "?");
    }
}
