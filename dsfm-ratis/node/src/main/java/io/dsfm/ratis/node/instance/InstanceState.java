package io.dsfm.ratis.node.instance;

/**
 * The lifecycle of an instance.
 *
 * <pre>
 * from                 event                                          to
 * TRUSTED, OFFERED     diverges, stalls or falls too far behind       QUARANTINED
 * QUARANTINED          the instance's thread notices                  STOPPED
 * any                  throws, loses its process or lacks a version   STOPPED
 * any                  contradicts a checkpoint                       STOPPED
 * STOPPED              restores a suitable snapshot                   REBUILDING
 * REBUILDING           catches up, or is needed for results           OFFERED
 * OFFERED              the release thread accepts its state           TRUSTED
 * any                  restores a snapshot that the node installed    TRUSTED
 * TRUSTED              the node joins before it restores its state    RESTORING
 * RESTORING            all instances have restored the snapshot       TRUSTED
 * </pre>
 */
public enum InstanceState {
    /** Its outcomes and progress count. */
    TRUSTED,
    /** It is no longer trusted, and its thread has yet to stop. */
    QUARANTINED,
    /** It executes nothing, because its state may be wrong. */
    STOPPED,
    /** It was restored from a snapshot and is replaying committed entries, discarding their outcomes. */
    REBUILDING,
    /** It has caught up and queues outcomes again, but the release thread has not yet accepted it. */
    OFFERED,
    /**
     * The node has just started, and the instance has yet to restore the node's snapshot. The status also shows this
     * state while the instance restores a snapshot from the leader.
     */
    RESTORING
}
