package io.dsfm.service.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * The rows of a {@link Store} at one moment, to be kept as files that {@link Engine#reopen} continues from.
 *
 * <p>Threading: one thread at a time, while another writes to the store. It stays valid even after the store is closed.
 */
public interface Checkpoint extends AutoCloseable {

    /**
     * Makes the rows durable in a new directory, at a cost that depends only on what has changed. Call it at most once.
     *
     * @param owner the directory whose deletion ends the checkpoint. The new directory has its path in the file {@code owner}
     * @param description receives the argument of {@link Engine#reopen}
     * @return the new directory
     */
    Path write(Path owner, OutputStream description) throws IOException;

    /** Frees the resources, but leaves the written files. A second call does nothing. */
    @Override
    void close();
}
