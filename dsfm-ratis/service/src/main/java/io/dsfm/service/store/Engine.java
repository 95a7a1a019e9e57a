package io.dsfm.service.store;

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
}
