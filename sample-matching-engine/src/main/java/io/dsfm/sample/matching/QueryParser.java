package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;

/** Parses a query from a line of text, and formats a valid one. */
final class QueryParser {

    static final String SYNTAX = """
            depth SYMBOL LEVELS|all                 as in: depth 1 10
            order TRADER ORDER                      as in: order 5 17
            report SYMBOL                           as in: report 1
            orders [TRADER] [after SYMBOL ORDER]    as in: orders, or: orders 5 after 1 17
            trader CALLER                           as in: trader token:ann
            operators
            counters""";

    private static final String VERBS = "depth, order, orders, report, trader, operators or counters";

    private QueryParser() {}

    static Query parse(String text) {
        Words words = new Words(text);
        String verb = words.word(VERBS);
        Query query = switch (verb) {
            case "depth" -> new Query.Depth(words.symbolId(), levels(words.word("levels")));
            case "order" -> new Query.Order(new OrderKey(words.traderId(), words.orderId()));
            case "report" -> new Query.Report(words.symbolId());
            case "orders" -> openOrders(words);
            case "trader" -> new Query.Trader(words.caller());
            case "operators" -> new Query.Operators();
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
        if (query instanceof Query.OpenOrders page) {
            boolean isFirstPage = page.afterSymbolId() == 0 && page.afterOrderId() == 0;
            return "orders" + (page.traderId() == Query.OpenOrders.OWN ? "" : " " + page.traderId())
                    + (isFirstPage ? "" : " after " + page.afterSymbolId() + " " + page.afterOrderId());
        }
        if (query instanceof Query.Trader trader) {
            return "trader " + trader.caller();
        }
        if (query instanceof Query.Operators) {
            return "operators";
        }
        return query instanceof Query.Report report ? "report " + report.symbolId() : "counters";
    }

    private static int levels(String text) {
        return text.equals("all")
                ? Query.Depth.ALL_LEVELS
                : (int) Words.number(text, "levels", 1, Limits.MAX_DEPTH_LEVELS);
    }

    private static Query openOrders(Words words) {
        long traderId = words.hasMore() && !words.isNext("after") ? words.traderId() : Query.OpenOrders.OWN;
        if (!words.hasMore()) {
            return new Query.OpenOrders(traderId, 0, 0);
        }
        words.require("after");
        return new Query.OpenOrders(traderId, words.symbolId(), words.orderId());
    }
}
