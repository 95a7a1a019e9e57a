package io.dsfm.ratis.node.instance;

/**
 * Receives an instance's events.
 *
 * <p>Threading: called on the instance's thread; must not block.
 */
public interface InstanceListener {

    void onProgress(Instance instance);

    /** After a truncation, the instance has rolled back to {@code index} or earlier. */
    void onRolledBack(Instance instance, long index);

    /** Whether the trusted instances cannot supply the next result, because they are tied or too few. */
    default boolean needsInstances() {
        return false;
    }
}
