package io.dsfm.ratis.harness.fault;

import java.io.IOException;
import java.util.List;

/**
 * Nodes whose processes and links can fail.
 *
 * <p>Threading: one thread injects faults at a time.
 */
public interface FaultyGroup {

    /** Sends SIGKILL, and waits for the processes to exit. Their data keeps everything that they wrote. */
    void kill(List<String> nodes) throws IOException, InterruptedException;

    /** Starts the nodes on their data, in parallel, and waits until they serve clients. */
    void restart(List<String> nodes) throws IOException, InterruptedException;

    /** Sends SIGSTOP. */
    void suspend(List<String> nodes) throws IOException, InterruptedException;

    /** Sends SIGCONT. */
    void resume(List<String> nodes) throws IOException, InterruptedException;

    /** Returns the storage of a node that runs with the fsync agent. */
    NodeDisk disk(String node);

    /**
     * Replaces the current partition.
     *
     * @param isClosed whether the cut links are closed, as if the other end had exited, instead of silent. Healing
     *     passes the value that the partition had
     */
    void partition(Partition partition, boolean isClosed);
}
