package io.dsfm.sample.matching.fix.legacy;

import java.io.Serializable;
import java.util.Collection;
import java.util.Map;

/** A journal is read only if nothing is {@code waiting} or {@code inFlight}. */
public record Trader(Outbox outbox, ClOrdIds clOrdIds, Collection<?> waiting, Map<?, ?> inFlight, Map<Long, Order> live)
        implements Serializable {}
