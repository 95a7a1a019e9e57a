package io.dsfm.ratis.config;

import java.util.Map;

/**
 * The values that a configuration takes from outside its file, so that one file can serve all nodes.
 *
 * <p>Threading: immutable.
 *
 * @param environment the variables for {@code ${env:NAME}}, and {@value #NODE_VARIABLE}
 * @param values replacements for values in the file, by key, such as {@code tls.key} or {@code members[0].role}
 * @param needsNode false for a reader that only connects to the group; the first member then stands in if no node is
 *     named
 */
public record Overrides(Map<String, String> environment, Map<String, String> values, boolean needsNode) {

    /** The variable that names the node. It takes precedence over the file, but not over {@code values}. */
    public static final String NODE_VARIABLE = "DSFM_NODE";

    /** No variables and no replacements. */
    public static final Overrides NONE = new Overrides(Map.of(), Map.of(), true);

    /** Copies the maps. */
    public Overrides {
        environment = Map.copyOf(environment);
        values = Map.copyOf(values);
    }

    /** Returns overrides with this process's environment and no replacements. */
    public static Overrides ofEnvironment() {
        return new Overrides(System.getenv(), Map.of(), true);
    }

    /** Omits the environment, which may hold secrets. */
    @Override
    public String toString() {
        return "Overrides" + values;
    }
}
