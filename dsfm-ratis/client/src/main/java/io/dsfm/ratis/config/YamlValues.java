package io.dsfm.ratis.config;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Applies {@link Overrides} to a parsed file. A value from outside becomes a scalar, so it cannot change the file's
 * structure.
 *
 * <p>Threading: not thread-safe.
 */
final class YamlValues {

    static final String COMMAND_LINE = "command line";

    final Map<String, String> environment;
    final YamlProblems problems;
    /** The replacements that no section has taken yet, by full key. */
    private final Map<String, Node> pending = new TreeMap<>();
    /** The nodes that must not be expanded again. */
    private final Set<Node> literals = Collections.newSetFromMap(new IdentityHashMap<>());

    YamlValues(Overrides overrides, YamlProblems problems) {
        this.environment = overrides.environment();
        this.problems = problems;
        String node = environment.getOrDefault(Overrides.NODE_VARIABLE, "");
        if (!node.isEmpty()) {
            pending.put("node", literal(node, "environment: " + Overrides.NODE_VARIABLE));
        }
        overrides.values().forEach((key, value) -> pending.put(key, literal(value, COMMAND_LINE)));
    }

    /** Returns a scalar that messages attribute to {@code source}. Empty text means no value. */
    Node literal(String text, String source) {
        Node node = new ScalarNode(text.isEmpty() ? Tag.NULL : Tag.STR, text, ScalarStyle.PLAIN);
        literals.add(node);
        problems.locate(node, source);
        return node;
    }

    /** Removes and returns the replacement for a key, or null if there is none. */
    @Nullable
    Node take(String key) {
        return pending.remove(key);
    }

    /** Returns the keys directly below {@code path} that have a replacement at or below them. */
    List<String> keysBelow(String path) {
        return pending.keySet().stream()
                .filter(key -> key.startsWith(path))
                .map(key -> key.substring(path.length()).split("[.\\[]", -1)[0])
                .distinct()
                .toList();
    }

    /** Returns the node with its variables expanded, or null after reporting why that is impossible. */
    @Nullable
    Node expand(Node node, String key) {
        if (!(node instanceof ScalarNode scalar) || literals.contains(node)) {
            return node;
        }
        try {
            String text = Variables.expand(scalar.getValue(), environment);
            if (text.equals(scalar.getValue())) {
                return node;
            }
            Tag tag = text.isEmpty() ? Tag.NULL : Tag.STR;
            Node expanded = new ScalarNode(tag, true, text, ScalarStyle.PLAIN, node.getStartMark(), node.getEndMark());
            literals.add(expanded);
            return expanded;
        } catch (IllegalArgumentException e) {
            problems.add(node, key, String.valueOf(e.getMessage()), Variables.ACCEPTED);
            return null;
        }
    }

    /** Reports the replacements that nothing took, unless another problem explains them. */
    void end() {
        if (problems.isEmpty()) {
            pending.forEach((key, node) -> problems.add(
                    node, key, "unknown key", "a key of the configuration, such as tls.key or members[0].role"));
        }
    }
}
