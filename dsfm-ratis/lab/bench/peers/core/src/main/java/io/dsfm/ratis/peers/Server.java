package io.dsfm.ratis.peers;

/** A running node that can take part in the operations scenario. Closing it is a graceful shutdown. */
public interface Server extends AutoCloseable {

    /**
     * Takes a snapshot, and returns when it is complete. The benchmark calls this on one node at a time, the leader
     * last.
     */
    void snapshot() throws Exception;
}
