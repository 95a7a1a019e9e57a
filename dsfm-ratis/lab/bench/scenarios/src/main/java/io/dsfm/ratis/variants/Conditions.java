package io.dsfm.ratis.variants;

/**
 * What all setups of a comparison have in common: the open loop, and the node around the instances.
 *
 * @param perSecond requests per second
 * @param warmUpSeconds how long the load lasts before it is measured
 * @param seconds how long it is measured
 * @param java the version of the JDK
 */
record Conditions(int perSecond, int warmUpSeconds, int seconds, NodeCollector nodeCollector, String java) {

    /** The number of requests, including the warm-up. */
    long requests() {
        return (long) perSecond * (warmUpSeconds + seconds);
    }
}
