package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;

/**
 * An order that a mass cancel has removed, and whose owner has not been told yet.
 *
 * @param priceTicks the price at which it rested; {@link NewOrder#NO_PRICE} if it was a waiting order
 * @param timerId its expiry timer, which is still scheduled; 0 if it has none
 */
public record UnreportedOrder(OrderKey key, long priceTicks, long timerId, long leftLots, int symbolId, Side side) {

    long digest() {
        long digest = Digest64.EMPTY;
        for (long field : new long[] {key.clientId(), key.orderId(), priceTicks, timerId, leftLots, symbolId}) {
            digest = Digest64.append(digest, field);
        }
        return Digest64.append(digest, side.code());
    }
}
