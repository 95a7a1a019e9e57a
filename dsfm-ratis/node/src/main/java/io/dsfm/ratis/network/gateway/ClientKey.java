package io.dsfm.ratis.network.gateway;

/**
 * Identifies a client at the gateway. Two names that use the same client id are different clients here; the replicated
 * session table decides which one owns the id.
 *
 * @param name the client's name; empty if clients are not authenticated
 */
record ClientKey(long clientId, String name) {}
