package io.dsfm.maelstrom.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;

/**
 * The server side of one Maelstrom workload.
 *
 * <p>Threading: immutable.
 */
abstract class Workload {

    private final String name;
    private final Set<String> types;

    Workload(String name, String... types) {
        this.name = name;
        this.types = Set.of(types);
    }

    final String name() {
        return name;
    }

    final Set<String> types() {
        return types;
    }

    /** Returns false if the body shows that the request belongs to another workload with the same request type. */
    boolean accepts(ObjectNode body) {
        return true;
    }

    /** Translates a request whose type is one of {@link #types}. */
    abstract Request parse(String type, ObjectNode body) throws RequestException;
}
