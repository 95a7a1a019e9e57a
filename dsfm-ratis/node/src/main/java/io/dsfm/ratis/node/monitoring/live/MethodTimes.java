package io.dsfm.ratis.node.monitoring.live;

import io.dsfm.ratis.support.metrics.LatencyHistogram;

/**
 * How long the calls of one method have taken in one instance of this node.
 *
 * @param instance the instance's ordinal
 * @param call the kind of call: input, timer or query
 * @param times has the same buckets for every method
 */
public record MethodTimes(int instance, String call, String method, LatencyHistogram times) {}
