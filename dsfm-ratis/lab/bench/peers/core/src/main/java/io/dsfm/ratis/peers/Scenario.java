package io.dsfm.ratis.peers;

/** A sequence of events, such as snapshots and restarts, that a cluster goes through under a steady load. */
@FunctionalInterface
public interface Scenario {

    void run(Drill drill) throws Exception;
}
