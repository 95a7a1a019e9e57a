package io.dsfm.ratis.config;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads one mapping of a YAML file key by key. An invalid value is recorded as a problem and reading continues with the
 * default or null, so that one pass finds all errors.
 *
 * <p>Threading: not thread-safe.
 */
final class YamlSection {

    private static final String ADDRESS_RULE =
            "host:port or [ipv6]:port with a port from 1 to 65535, such as db1.example.org:7001";

    private final String path;
    private final YamlProblems problems;
    private final @Nullable Node origin;
    private final Map<String, Node> values = new LinkedHashMap<>();
    private final Map<String, Node> keys = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();
    private final YamlValues outside;
    /** The keys whose variables could not be expanded, which has been reported. */
    private final Set<String> unexpanded = new HashSet<>();

    private boolean valid = true;

    /** Wraps {@code node}, which should be a mapping; null means an empty mapping. */
    YamlSection(String path, @Nullable Node node, YamlValues outside) {
        this.outside = outside;
        this.path = path;
        this.problems = outside.problems;
        this.origin = node;
        if (node instanceof MappingNode mapping) {
            mapping.getValue().forEach(entry -> addKey(entry.getKeyNode(), entry.getValueNode()));
        } else if (node != null && !isNull(node)) {
            report(node, "", "found " + YamlProblems.describe(node), "a mapping, such as 'key: value'");
        }
        for (String key : outside.keysBelow(path)) {
            keys.putIfAbsent(key, outside.literal(key, YamlValues.COMMAND_LINE));
            Node replacement = outside.take(path + key);
            if (replacement != null) {
                values.put(key, replacement);
            }
        }
        for (String key : List.copyOf(values.keySet())) {
            Node expanded = outside.expand(values.get(key), path + key);
            if (expanded == null) {
                valid = false;
                unexpanded.add(key);
                values.remove(key);
            } else {
                values.put(key, expanded);
            }
        }
    }

    private void addKey(Node name, Node value) {
        if (!(name instanceof ScalarNode scalar)) {
            report(name, "", "a key is " + YamlProblems.describe(name), "a string as the key");
            return;
        }
        String key = scalar.getValue();
        Node earlier = keys.putIfAbsent(key, scalar);
        if (earlier == null) {
            values.put(key, value);
        } else {
            report(scalar, key, "duplicate key, first on line " + YamlProblems.line(earlier), "each key once");
        }
    }

    /** Whether no problem has been found in this section so far. */
    boolean isValid() {
        return valid;
    }

    /** Reads a required string. Records a problem and returns null if it is missing or does not match {@code form}. */
    @Nullable
    String text(String key, Pattern form, String accepted) {
        return matching(required(key, accepted), key, form, accepted);
    }

    /** Reads an optional string. Returns {@code fallback} if it is missing or invalid. */
    String text(String key, Pattern form, String accepted, String fallback) {
        return requireNonNullElse(matching(optional(key), key, form, accepted), fallback);
    }

    /**
     * Reads a required list of strings or mappings, omitting invalid items. Returns null if there is no valid list.
     *
     * @param ofText converts a string item
     * @param ofSection converts a mapping item; returns null if it is invalid. Null to accept only strings
     */
    <T> @Nullable List<T> items(
            String key,
            int most,
            Pattern form,
            String accepted,
            Function<String, T> ofText,
            @Nullable Function<YamlSection, @Nullable T> ofSection) {
        List<Node> nodes = nodes(key, most, "a list of 1 to " + most + ", each " + accepted);
        if (nodes == null) {
            return null;
        }
        List<T> items = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            String place = key + "[" + i + "]";
            if (ofSection != null
                    && node instanceof MappingNode mapping
                    && !mapping.getValue().isEmpty()) {
                add(items, ofSection.apply(new YamlSection(path + place + ".", node, outside)));
            } else {
                String text = matching(node, place, form, accepted);
                add(items, text == null ? null : ofText.apply(text));
            }
        }
        return items;
    }

    private static <T> void add(List<T> items, @Nullable T item) {
        if (item != null) {
            items.add(item);
        }
    }

    /** Reads an optional list of strings, omitting invalid items. */
    List<String> texts(String key, int most, Pattern form, String accepted) {
        return has(key) ? requiredTexts(key, most, form, accepted) : List.of();
    }

    /** Reads a required list of strings, omitting invalid items. */
    List<String> requiredTexts(String key, int most, Pattern form, String accepted) {
        return requireNonNullElse(items(key, most, form, accepted, text -> text, null), List.of());
    }

    /** Reads the whole section as a map with arbitrary keys, omitting invalid entries. */
    Map<String, String> texts(Pattern keyForm, String acceptedKeys) {
        Map<String, String> texts = new LinkedHashMap<>();
        keys.forEach((key, node) -> {
            known.add(key);
            if (!keyForm.matcher(key).matches()) {
                report(node, key, "found the key '" + key + "'", acceptedKeys);
                return;
            }
            Node value = values.get(key);
            String text = value == null ? null : scalar(value, key, "a string, a number or a boolean");
            if (text != null) {
                texts.put(key, text);
            }
        });
        return texts;
    }

    /** Reads a required address. */
    @Nullable
    HostPort address(String key) {
        return address(required(key, ADDRESS_RULE), key);
    }

    /** Reads a required list of addresses, omitting invalid items. Commas may separate addresses in one string, as in {@code --nodes}. */
    List<HostPort> addresses(String key, int most) {
        if (optional(key) instanceof ScalarNode scalar) {
            List<Node> parts = Arrays.stream(scalar.getValue().split(",", -1))
                    .map(part -> outside.literal(part.strip(), problems.source(scalar)))
                    .toList();
            values.put(
                    key,
                    new SequenceNode(Tag.SEQ, true, parts, FlowStyle.FLOW, scalar.getStartMark(), scalar.getEndMark()));
        }
        List<Node> nodes =
                requireNonNullElse(nodes(key, most, "a list of 1 to " + most + ", each " + ADDRESS_RULE), List.of());
        List<HostPort> addresses = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            add(addresses, address(nodes.get(i), key + "[" + i + "]"));
        }
        return addresses;
    }

    private @Nullable HostPort address(@Nullable Node node, String key) {
        return parsed(node, key, ADDRESS_RULE, text -> {
            try {
                // The JDK would report a host with an odd character as unknown, and only once another node dials it.
                return OddCharacters.indexIn(text) < 0 ? HostPort.parse(text) : null;
            } catch (IllegalArgumentException e) {
                return null;
            }
        });
    }

    /** Whether the value was given on the command line or to a builder. */
    boolean isWithoutFile(String key) {
        String source = problems.source(values.get(key));
        return source.equals(YamlValues.COMMAND_LINE) || source.equals(ConfigValues.SOURCE);
    }

    /** Whether the key is present, with or without a value. */
    boolean isGiven(String key) {
        known.add(key);
        return keys.containsKey(key);
    }

    /** Whether an optional key has a value. */
    boolean has(String key) {
        return optional(key) != null;
    }

    /** Reads an enum constant, written in lower case. */
    <E extends Enum<E>> E choice(String key, E fallback) {
        E[] constants = fallback.getDeclaringClass().getEnumConstants();
        List<String> names =
                Arrays.stream(constants).map(NodeConfigWriter::name).toList();
        return constants[names.indexOf(choice(key, names, NodeConfigWriter.name(fallback)))];
    }

    String choice(String key, List<String> names, String fallback) {
        Node node = optional(key);
        String accepted = String.join(" or ", names);
        String text = node == null ? null : scalar(node, key, accepted);
        if (text != null && !names.contains(text)) {
            report(node, key, "found '" + text + "'" + NearestWord.hint(text, names), accepted);
            return fallback;
        }
        return text == null ? fallback : text;
    }

    /** Reads a duration within inclusive bounds. */
    Duration duration(String key, Duration least, Duration most, Duration fallback) {
        String accepted = "a duration from " + DurationText.format(least) + " to " + DurationText.format(most)
                + ", with a unit, such as " + DurationText.format(fallback);
        return requireNonNullElse(within(key, least, most, accepted, DurationText::parse), fallback);
    }

    /** Reads a size in bytes within inclusive bounds. */
    long size(String key, long least, long most, long fallback) {
        String accepted = "a size from " + SizeText.format(least) + " to " + SizeText.format(most)
                + ", in bytes or with a unit (KiB, MiB, GiB), such as " + SizeText.format(fallback);
        return requireNonNullElse(within(key, least, most, accepted, SizeText::parse), fallback);
    }

    /** Reads an integer within inclusive bounds. */
    long count(String key, long least, long most, long fallback) {
        String accepted = "an integer from " + least + " to " + most + ", such as " + fallback;
        Long count =
                within(key, least, most, accepted, text -> text.matches("[0-9]{1,18}") ? Long.valueOf(text) : null);
        return requireNonNullElse(count, fallback);
    }

    private <T extends Comparable<T>> @Nullable T within(
            String key, T least, T most, String accepted, Function<String, @Nullable T> parser) {
        return parsed(optional(key), key, accepted, text -> {
            T value = parser.apply(text);
            return value == null || value.compareTo(least) < 0 || value.compareTo(most) > 0 ? null : value;
        });
    }

    /** Whether the key's value is a string, rather than a list or a mapping. */
    boolean isScalar(String key) {
        return optional(key) instanceof ScalarNode;
    }

    boolean isText(String key, String text) {
        return optional(key) instanceof ScalarNode scalar && scalar.getValue().equals(text);
    }

    /** Like {@link #section(String)}, but a string stands for a section with only the key {@code shorthand}. */
    YamlSection section(String key, String shorthand) {
        if (!(optional(key) instanceof ScalarNode scalar)) {
            return section(key);
        }
        YamlSection section = new YamlSection(path + key + ".", null, outside);
        section.values.putIfAbsent(shorthand, scalar);
        return section;
    }

    /** Returns the section under {@code key}, or an empty section if the key is absent. */
    YamlSection section(String key) {
        return new YamlSection(path + key + ".", optional(key), outside);
    }

    /**
     * Returns the section under {@code key}, or null if the key is absent. A key without a value is an empty section.
     */
    @Nullable
    YamlSection sectionIfGiven(String key) {
        return isGiven(key) ? new YamlSection(path + key + ".", values.get(key), outside) : null;
    }

    /** Reads a required list of sections. Records a problem and returns none if it is missing or too long. */
    List<YamlSection> sections(String key, int most, String accepted) {
        List<Node> nodes = requireNonNullElse(nodes(key, most, accepted), List.of());
        List<YamlSection> sections = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            sections.add(new YamlSection(path + key + "[" + i + "].", nodes.get(i), outside));
        }
        return sections;
    }

    /** Reads the whole section, and then calls {@link #end}. */
    <T> T read(Function<YamlSection, T> reader) {
        T value = reader.apply(this);
        end();
        return value;
    }

    /** Reports every key that was never read as unknown. */
    void end() {
        keys.forEach((key, node) -> {
            if (!known.contains(key)) {
                report(node, key, "unknown key" + NearestWord.hint(key, known), String.join(", ", known));
            }
        });
    }

    /** Reports a well-formed value of {@code key} as invalid. */
    void reject(String key, Object found, String accepted) {
        report(values.getOrDefault(key, origin), key, "found '" + found + "'", accepted);
    }

    /** Reports that {@code key} is missing although other keys require it. */
    void reportMissing(String key, String accepted) {
        report(origin, key, "is missing", accepted);
    }

    private @Nullable List<Node> nodes(String key, int most, String accepted) {
        Node node = required(key, accepted);
        if (node == null) {
            return null;
        }
        if (node instanceof ScalarNode scalar && isWithoutFile(key)) {
            node = new SequenceNode(
                    Tag.SEQ,
                    Arrays.stream(scalar.getValue().split(",", -1))
                            .map(item -> outside.literal(item, problems.source(scalar)))
                            .toList(),
                    FlowStyle.FLOW);
        }
        if (!(node instanceof SequenceNode sequence)
                || sequence.getValue().isEmpty()
                || sequence.getValue().size() > most) {
            report(node, key, "found " + YamlProblems.describe(node), accepted);
            return null;
        }
        List<Node> items = new ArrayList<>();
        for (int i = 0; i < sequence.getValue().size(); i++) {
            String place = path + key + "[" + i + "]";
            Node item =
                    requireNonNullElse(outside.take(place), sequence.getValue().get(i));
            add(items, outside.expand(item, place));
        }
        return items;
    }

    private @Nullable Node optional(String key) {
        known.add(key);
        Node node = values.get(key);
        return node == null || isNull(node) ? null : node;
    }

    private @Nullable Node required(String key, String accepted) {
        Node node = optional(key);
        if (node == null && !unexpanded.contains(key)) {
            report(values.getOrDefault(key, origin), key, "is missing", accepted);
        }
        return node;
    }

    private @Nullable String matching(@Nullable Node node, String key, Pattern form, String accepted) {
        return parsed(node, key, accepted, text -> form.matcher(text).matches() ? text : null);
    }

    /** Returns null if the node is absent or invalid. The parser returns null for invalid text, which is reported. */
    private <T> @Nullable T parsed(
            @Nullable Node node, String key, String accepted, Function<String, @Nullable T> parser) {
        String text = node == null ? null : scalar(node, key, accepted);
        T value = text == null ? null : parser.apply(text);
        if (text != null && value == null) {
            report(node, key, "found '" + text + "'", accepted);
        }
        return value;
    }

    /** Returns the value exactly as written, so that a name may look like a number. */
    private @Nullable String scalar(Node node, String key, String accepted) {
        if (node instanceof ScalarNode scalar && !isNull(node)) {
            return scalar.getValue();
        }
        report(node, key, "found " + YamlProblems.describe(node), accepted);
        return null;
    }

    private static boolean isNull(Node node) {
        return Tag.NULL.equals(node.getTag());
    }

    private void report(@Nullable Node node, String key, String found, String accepted) {
        valid = false;
        String full = path + key;
        problems.add(node, full.endsWith(".") ? full.substring(0, full.length() - 1) : full, found, accepted);
    }
}
