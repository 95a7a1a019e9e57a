package io.dsfm.ratis.node.preflight;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NearestWord;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the methods that permissions name, because a misspelled one would leave the real one open.
 *
 * <p>A name is accepted if any version on the node has it. Accepted names are stored in the data directory, so a node
 * with an unchanged configuration still starts after a deploy, a rollback or an abandoned deploy has deleted that version.
 *
 * <p>Threading: one thread at a time checks; any thread may call {@link #pending}.
 */
public final class MethodCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MethodCheck.class);

    private final Path directory;
    private final Set<String> named;

    /** The names that are not accepted yet, in order. */
    private volatile List<String> unknown;

    /** Starts with the names that an earlier run has accepted. */
    public MethodCheck(Set<String> named, Path directory) {
        this.directory = directory;
        this.named = new TreeSet<>(named);
        List<String> accepted = read(directory);
        unknown = this.named.stream().filter(name -> !accepted.contains(name)).toList();
    }

    private static List<String> read(Path directory) {
        return new String(SmallFile.PERMITTED_METHODS.readBytesOrIgnore(directory), ISO_8859_1)
                .lines()
                .toList();
    }

    /** Returns why the node cannot authorize calls yet, or null once all names are accepted. */
    public @Nullable String pending() {
        List<String> names = unknown;
        return names.isEmpty()
                ? null
                : "'permissions' names methods that this node does not know, so it serves no restricted caller until it"
                        + " has the group's deployed jars: methods=" + names;
    }

    /** Accepts the names among the known methods. */
    public void accept(Set<String> known) {
        List<String> left =
                unknown.stream().filter(name -> !known.contains(name)).toList();
        if (left.size() == unknown.size()) {
            return;
        }
        Set<String> accepted = new TreeSet<>(read(directory));
        named.stream().filter(known::contains).forEach(accepted::add);
        try {
            SmallFile.PERMITTED_METHODS.write(directory, (String.join("\n", accepted) + "\n").getBytes(ISO_8859_1));
        } catch (IOException e) {
            LOG.warn("cannot store the accepted method names, the next start checks them again: {}", e.toString());
        }
        unknown = left;
    }

    /** Like {@link #accept}, for a node that can learn no further methods. */
    public void require(Set<String> known) throws ConfigException {
        accept(known);
        if (unknown.isEmpty()) {
            return;
        }
        List<String> found = unknown.stream()
                .map(name -> "'" + name + "'" + NearestWord.hint(name, known))
                .toList();
        throw new ConfigException(new ConfigException.Problem(
                "configuration",
                "permissions.methods",
                "unknown method " + String.join(", ", found),
                known.isEmpty()
                        ? "no 'methods', because the application is not a service"
                        : String.join(", ", new TreeSet<>(known))
                                + "; to name a method of the next version, first stage it with 'dsfm deploy JAR"
                                + " --dry-run' while this node runs, or add it as a shadow"));
    }

    /** Warns of each named method that a version lacks, since it may have been renamed. */
    public List<String> warnings(int version, Set<String> methods) {
        return named.stream()
                .filter(name -> !methods.contains(name))
                .map(name -> "'permissions' names a method that version " + version + " lacks: method=" + name
                        + "; if it was renamed, restrict the new name too. A new node refuses a name that none of its"
                        + " jars has")
                .toList();
    }
}
