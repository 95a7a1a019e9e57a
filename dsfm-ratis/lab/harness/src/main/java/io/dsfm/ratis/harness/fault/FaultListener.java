package io.dsfm.ratis.harness.fault;

/** Receives the nemesis's actions. */
@FunctionalInterface
public interface FaultListener {

    /**
     * Called when a fault starts or ends.
     *
     * @param function the action, such as {@code start-partition}, {@code kill} or {@code restart}
     * @param description the affected nodes and the fault's parameters
     */
    void onFault(String function, String description);
}
