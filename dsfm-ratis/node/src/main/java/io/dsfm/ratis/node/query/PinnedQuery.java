package io.dsfm.ratis.node.query;

/** A query that must be answered from the state right after the entry at {@code index}. */
public record PinnedQuery(long index, String caller, byte[] query) {}
