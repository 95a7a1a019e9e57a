package io.dsfm.service.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** A kind of {@link Store}, found with {@link java.util.ServiceLoader}. Each engine makes one variant of a service. */
public interface Engine {

    /** The variant's name. */
    String name();

    /**
     * Creates an empty store.
     *
     * @param settings the instance's settings from the node's configuration
     * @throws IllegalArgumentException if a setting or its value is not supported
     */
    Store create(Map<String, String> settings);

    /**
     * Creates a store with the rows of a {@link Checkpoint}, which stays as it is.
     *
     * @throws IOException if a file is missing or damaged
     */
    default Store reopen(Map<String, String> settings, InputStream description) throws IOException {
        throw new IOException("the engine keeps no files: engine=" + name());
    }
}
