package io.dsfm.ratis.config;

import io.dsfm.ratis.config.ConfigException.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Collects the problems of one file, with their line numbers.
 *
 * <p>Threading: not thread-safe.
 */
final class YamlProblems {

    private record Located(int line, Problem problem) {}

    private final String file;
    private final List<Located> found = new ArrayList<>();

    private final String yaml;
    /** The sources of the nodes that are not from the file. */
    private final IdentityHashMap<Node, String> sources = new IdentityHashMap<>();

    YamlProblems(String file, String yaml) {
        this.file = file;
        this.yaml = yaml;
    }

    /** Attributes a node's problems to a source other than the file. */
    void locate(Node node, String source) {
        sources.put(node, source);
    }

    /** Returns the node's source: the file and line, unless it was {@linkplain #locate located} elsewhere. */
    String source(@Nullable Node node) {
        int line = node == null ? 0 : line(node);
        return sources.getOrDefault(node, line == 0 ? file : file + ":" + line);
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** Adds a problem at a YAML node; null means the whole file. */
    void add(@Nullable Node node, String key, String found, String accepted) {
        int line = node == null ? 0 : line(node);
        this.found.add(new Located(line, new Problem(source(node), key, found, accepted)));
    }

    /** Adds the problems of another file, which this one names. */
    void addAll(List<Problem> others) {
        others.forEach(problem -> found.add(new Located(Integer.MAX_VALUE, problem)));
    }

    /** Throws the collected problems, sorted by line, after any odd characters that may have caused them. */
    void throwIfAny() throws ConfigException {
        if (!found.isEmpty()) {
            List<Problem> problems = YamlFile.oddCharacters(yaml, file);
            found.stream()
                    .sorted(Comparator.comparingInt(Located::line))
                    .map(Located::problem)
                    .forEach(problems::add);
            throw new ConfigException(problems);
        }
    }

    /** Returns a node's 1-based line, or 0 if it is unknown. */
    static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    }

    static String describe(Node node) {
        if (node instanceof MappingNode) {
            return "a mapping";
        }
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue().isEmpty()
                    ? "an empty list"
                    : "a list of " + sequence.getValue().size();
        }
        return Tag.NULL.equals(node.getTag()) ? "nothing" : "'" + ((ScalarNode) node).getValue() + "'";
    }
}
