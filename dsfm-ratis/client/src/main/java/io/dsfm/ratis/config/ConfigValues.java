package io.dsfm.ratis.config;

import io.dsfm.ratis.config.ConfigException.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Turns values by full key, such as {@code members[0].role}, into the tree that a YAML file would give, so that one
 * reader validates both.
 *
 * <p>Threading: not thread-safe.
 */
final class ConfigValues {

    /** What messages name in place of a file. */
    static final String SOURCE = "node builder";

    private static final Pattern INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");
    /** The names of settings are the application's, and may contain dots and digits. */
    private static final String SETTINGS = "settings";

    private final String key;
    private final Map<String, ConfigValues> children = new TreeMap<>();
    private @Nullable String value;

    private ConfigValues(String key) {
        this.key = key;
    }

    /** Returns the root of the tree. A list index is written {@code [0]} or {@code .0}. */
    static Node compose(Map<String, String> values, YamlValues literals) throws ConfigException {
        ConfigValues root = new ConfigValues("");
        values.forEach((key, value) -> root.put(key.replaceAll("\\[([0-9]+)]", ".$1"), value));
        return root.compose(literals);
    }

    private void put(String path, String text) {
        String[] parts = path.split("\\.", holdsSettings() ? 1 : 2);
        ConfigValues child = children.computeIfAbsent(parts[0], name -> new ConfigValues(keyOf(name)));
        if (parts.length == 1) {
            child.value = text;
        } else {
            child.put(parts[1], text);
        }
    }

    private boolean holdsSettings() {
        return key.endsWith("]." + SETTINGS);
    }

    private boolean isIndex(String name) {
        return !key.isEmpty() && !holdsSettings() && INDEX.matcher(name).matches();
    }

    private String keyOf(String name) {
        if (isIndex(name)) {
            return key + "[" + name + "]";
        }
        return key.isEmpty() ? name : key + "." + name;
    }

    private Node compose(YamlValues literals) throws ConfigException {
        if (value != null && children.isEmpty()) {
            return literals.literal(value, SOURCE);
        }
        if (value != null && !value.isEmpty()) {
            throw new ConfigException(new Problem(
                    SOURCE,
                    key,
                    "found '" + value + "' and also "
                            + children.values().iterator().next().key,
                    "either a value or keys below it"));
        }
        if (!children.isEmpty() && children.keySet().stream().allMatch(this::isIndex)) {
            return list(literals);
        }
        List<NodeTuple> entries = new ArrayList<>();
        for (Map.Entry<String, ConfigValues> child : children.entrySet()) {
            entries.add(new NodeTuple(
                    literals.literal(child.getKey(), SOURCE), child.getValue().compose(literals)));
        }
        return new MappingNode(Tag.MAP, entries, FlowStyle.BLOCK);
    }

    private Node list(YamlValues literals) throws ConfigException {
        List<Node> items = new ArrayList<>();
        for (int i = 0; i < children.size(); i++) {
            ConfigValues item = children.get(Integer.toString(i));
            if (item == null) {
                throw new ConfigException(
                        new Problem(SOURCE, key + "[" + i + "]", "is missing", "items numbered from 0, without gaps"));
            }
            items.add(item.compose(literals));
        }
        return new SequenceNode(Tag.SEQ, items, FlowStyle.BLOCK);
    }
}
