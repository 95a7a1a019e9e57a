package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;

/** Parses a query from a line of text, and formats a valid one. */
final class QueryParser {

    static final String SYNTAX = """
            depth SYMBOL LEVELS|all                 as in: depth 1 10
            order CLIENT ORDER                      as in: order 5 17
            report SYMBOL                           as in: report 1
            counters""";

    private static final String VERBS = "depth, order, report or counters";

    private QueryParser() {}

    static Query parse(String text) {
        Words words = new Words(text);
        String verb = words.word(VERBS);
        Query query = switch (verb) {
            case "depth" -> new Query.Depth(words.symbolId(), levels(words.word("levels")));
            case "order" -> new Query.Order(new OrderKey(client(words.word("client")), words.orderId()));
            case "report" -> new Query.Report(words.symbolId());
            case "counters" -> new Query.Counts();
            default -> throw new IllegalArgumentException("unknown query: word='" + verb + "', accepted: " + VERBS);
        };
        words.end();
        return query;
    }

    static String format(Query query) {
        if (query instanceof Query.Depth depth) {
            return "depth " + depth.symbolId() + " "
                    + (depth.levels() == Query.Depth.ALL_LEVELS ? "all" : depth.levels());
        }
        if (query instanceof Query.Order order) {
            return "order " + order.key().clientId() + " " + order.key().orderId();
        }
        return query instanceof Query.Report report ? "report " + report.symbolId() : "counters";
    }

    private static int levels(String text) {
        return text.equals("all")
                ? Query.Depth.ALL_LEVELS
                : (int) Words.number(text, "levels", 1, Limits.MAX_DEPTH_LEVELS);
    }

    private static long client(String text) {
        return Words.number(text, "client", 1, Long.MAX_VALUE);
    }
}
