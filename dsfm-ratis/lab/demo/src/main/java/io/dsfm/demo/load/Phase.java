package io.dsfm.demo.load;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The parts of a run whose latencies are reported separately. Every order belongs to exactly one. */
public enum Phase {
    /** The first seconds of the load, while the JVMs compile the path of an order. */
    @JsonProperty("coldStart")
    COLD_START,
    /** All time outside the other phases. */
    @JsonProperty("steadyState")
    STEADY_STATE,
    /** From the signal to the leader until the first result of an order submitted after it. */
    @JsonProperty("failover")
    FAILOVER,
    /** While a killed or paused node, or a killed client, comes back and catches up. */
    @JsonProperty("recovery")
    RECOVERY,
    /** After the load and all recoveries, with one order in flight. */
    @JsonProperty("singleOrder")
    SINGLE_ORDER
}
