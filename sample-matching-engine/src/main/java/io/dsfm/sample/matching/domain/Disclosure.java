package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.InputContext;
import java.util.List;

/** Decides what one caller's query may show. It is created for one query. */
final class Disclosure {

    private final Venue venue;
    private final String caller;
    private final boolean isOperator;

    Disclosure(Venue venue, String caller) {
        this.venue = venue;
        this.caller = caller;
        this.isOperator = venue.hasOperators() && venue.operators().include(caller, InputContext.NO_CLIENT);
    }

    /** Applies the rules that versions 3 and 4 have in common. */
    Answer ofOrderOrDepth(Query query, Answer answer) {
        // Clients of version 2 send the other depth queries too, and cannot decode a longer answer.
        if (Venue.isWholeBook(query) && answer instanceof Answer.Depth depth) {
            return new Answer.Depth(depth.symbolId(), depth.bids(), depth.asks(), venue.publicSequence());
        }
        return answer instanceof Answer.Order order && !isOperator ? visiblePart(order) : answer;
    }

    private Answer visiblePart(Answer.Order order) {
        Answer unknown = new Answer.Rejected(Query.Order.CODE, RejectCode.UNKNOWN_ORDER);
        if (!caller.equals(venue.callerOf(order.key().clientId()))) {
            return unknown;
        }
        if (!caller.isEmpty()) {
            return order;
        }
        // A query has no client id, so an anonymous owner cannot be told from other anonymous clients.
        boolean isWaiting = order.stopPriceTicks() != NewOrder.NO_PRICE;
        return isWaiting ? unknown : order.displayedPart();
    }

    /** Applies the rules of version 4. */
    Answer of(Query query, Answer answer, BookView books) {
        if (query instanceof Query.OpenOrders page) {
            return openOrders(page, books);
        }
        if (query instanceof Query.Trader trader) {
            return isOperator ? trader(trader) : rejected(query, RejectCode.NOT_OPERATOR);
        }
        if (query instanceof Query.Operators) {
            return isOperator
                    ? new Answer.Operators(venue.operators().names())
                    : rejected(query, RejectCode.NOT_OPERATOR);
        }
        if (answer instanceof Counters counters && !isOperator) {
            return counters.withoutStops(books.waitingOrders(), venue.acceptedStops());
        }
        if (answer instanceof Report report && !isOperator) {
            return report.withoutStops();
        }
        return ofOrderOrDepth(query, answer);
    }

    private Answer trader(Query.Trader query) {
        return venue.traders().contains(query.caller())
                ? new Answer.Trader(venue.traders().idOf(query.caller()))
                : rejected(query, RejectCode.UNKNOWN_TRADER);
    }

    private Answer openOrders(Query.OpenOrders query, BookView books) {
        if (query.traderId() != Query.OpenOrders.OWN) {
            boolean isAllowed = isOperator || caller.equals(venue.callerOf(query.traderId()));
            return isAllowed ? page(query.traderId(), query, books) : rejected(query, RejectCode.NOT_OPERATOR);
        }
        if (caller.isEmpty()) {
            return rejected(query, RejectCode.UNKNOWN_TRADER);
        }
        return venue.traders().contains(caller)
                ? page(venue.traders().idOf(caller), query, books)
                : new Answer.OpenOrders(Query.OpenOrders.OWN, venue.sequence(), List.of(), false, false);
    }

    private Answer page(long traderId, Query.OpenOrders query, BookView books) {
        boolean isDisplayedPart = caller.isEmpty();
        int max = Limits.MAX_LISTED_ORDERS;
        List<Answer.OpenOrder> found =
                books.openOrders(traderId, query.afterSymbolId(), query.afterOrderId(), max + 1, !isDisplayedPart);
        List<Answer.OpenOrder> listed = found.stream()
                .limit(max)
                .map(open -> isDisplayedPart ? open.displayedPart() : open)
                .toList();
        return new Answer.OpenOrders(traderId, venue.sequence(), listed, found.size() > max, isDisplayedPart);
    }

    private static Answer rejected(Query query, RejectCode code) {
        return new Answer.Rejected(query.queryCode(), code);
    }
}
