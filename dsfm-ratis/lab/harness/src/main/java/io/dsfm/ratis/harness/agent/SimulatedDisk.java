package io.dsfm.ratis.harness.agent;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Decides the faults of some files, and records their fsyncs. A node's process has one. A JVM with several nodes has one for each.
 *
 * <p>Threading: any thread.
 */
public interface SimulatedDisk {

    /** Called before each write. Returns whether a write that needs a new block fails. */
    boolean isFull() throws IOException;

    /** Notes that a write did not fit, and returns the exception to throw. */
    IOException onFull();

    /** Called before each fsync, which it may delay or fail. */
    void beforeForce() throws IOException;

    /** Called before each read, which it may fail. */
    default void beforeRead() throws IOException {}

    /** Returns the free space to report, given the real one. */
    default long usableBytes(long realBytes) {
        return realBytes;
    }

    /** Called after each fsync, with the name under which the file was opened, and the end of its durable bytes. */
    default void afterForce(Path file, long position) {}

    /** Notes that a file is durable up to a position, and has a durable size. Both are 0 for a new file. */
    void onSynced(long inode, long position, long size) throws IOException;
}
