package io.dsfm.ratis.node.instance;

/**
 * A client's query that an instance is running.
 *
 * @param digest identifies the query after a restart
 * @param ban makes all nodes refuse the query for a while; any thread may run it
 */
public record RunningQuery(long digest, Runnable ban) {}
