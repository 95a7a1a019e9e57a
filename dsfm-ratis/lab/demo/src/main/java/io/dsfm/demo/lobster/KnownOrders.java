package io.dsfm.demo.lobster;

import java.util.HashMap;
import java.util.Map;

/**
 * The prices of the orders that the file has identified by id. An order is tracked until the file reports it deleted or
 * fully consumed, even if the engine has already matched it out of turn. Orders that drop below the file's depth get no
 * further messages, so they are never removed.
 */
final class KnownOrders {

    static final long NO_PRICE = 0;

    private record Known(long priceTicks, long leftLots) {}

    private final Map<Long, Known> byLobsterId = new HashMap<>();

    /** The price at which the order rests, or {@link #NO_PRICE}. */
    long priceTicks(long lobsterId) {
        Known known = byLobsterId.get(lobsterId);
        return known == null ? NO_PRICE : known.priceTicks;
    }

    /** Updates the orders after a message has been converted. */
    void onMessage(LobsterMessage message) {
        if (message.type() == LobsterMessage.Type.NO_CHANGE || message.orderId() == LobsterBook.ANONYMOUS) {
            return;
        }
        if (message.type() == LobsterMessage.Type.NEW) {
            byLobsterId.put(message.orderId(), new Known(message.priceTicks(), message.lots()));
        } else if (message.type() == LobsterMessage.Type.DELETED) {
            byLobsterId.remove(message.orderId());
        } else {
            byLobsterId.computeIfPresent(message.orderId(), (id, known) -> {
                long leftLots = known.leftLots - message.lots();
                return leftLots > 0 ? new Known(known.priceTicks, leftLots) : null;
            });
        }
    }
}
