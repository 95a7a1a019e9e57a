package io.dsfm.ratis.application.host;

import java.io.IOException;

/**
 * An ordered message channel between a node and a host process.
 *
 * <p>Threading: one thread on each side sends and receives.
 *
 * <p>Failure: {@link IOException}, after which the link is unusable. {@link java.io.EOFException} means that the other
 * process has exited.
 */
interface Link {

    /**
     * Returns the maximum length of a pipelined message. Send a longer one only when no responses are outstanding,
     * because the other side may have to write before it can read.
     */
    int pipelinedBytesMax();

    /** Sends a message of at most {@link #pipelinedBytesMax}, or returns false if the buffer is full. */
    boolean trySend(Message message) throws IOException;

    /** Sends a message of any length, blocking while the buffer is full. */
    void send(Message message) throws IOException;

    /** Receives the next message, or returns false if there is none yet. */
    boolean tryReceive(Message into) throws IOException;

    /** Blocks for the next message. Pass the same {@code into} to every receiving call. */
    void receive(Message into) throws IOException;

    /** Like {@link #receive}, but may notice the message some milliseconds late, so that the sender need not wake this side. */
    default void poll(Message into) throws IOException {
        receive(into);
    }

    /**
     * Returns a counter that is incremented when a wait begins and when it ends. If it stays at the same odd value, the
     * other side is not responding. Any thread.
     */
    long waits();

    /** Unblocks a sender or a poll after the other process has exited. Any thread. */
    default void onEnded() {}
}
