package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.Overrides;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The option that overrides values of a node's configuration file. Every command reads such a file through this class.
 *
 * <p>Threading: the main thread.
 */
public final class ConfigOverrides {

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Override a value in the configuration file, such as node=n2 or tls.key=n2.key. Can be repeated.")
    private List<String> settings = new ArrayList<>();

    private boolean isTolerant;
    private boolean hasWarned;

    /** Overrides a value, like a final {@code --set}. */
    public void set(String key, String value) {
        settings.add(key + "=" + value);
    }

    public NodeConfig read(Path file) throws ConfigException {
        return read(file, true);
    }

    /** Reads a configuration. Unless {@code needsNode}, it does not have to name a node. */
    public NodeConfig read(Path file, boolean needsNode) throws ConfigException {
        Map<String, String> values = new HashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new ParameterException(
                        spec.commandLine(),
                        "invalid --set: found '" + setting + "'; accepted: KEY=VALUE, such as node=n2");
            }
            values.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        Overrides overrides = new Overrides(
                ((Dsfm) spec.commandLine().getCommandSpec().root().userObject()).environment(), values, needsNode);
        try {
            return NodeConfigReader.read(file, overrides);
        } catch (ConfigException invalid) {
            if (!isTolerant) {
                throw invalid;
            }
            return readConnection(file, overrides, invalid);
        }
    }

    private NodeConfig readConnection(Path file, Overrides overrides, ConfigException invalid) throws ConfigException {
        NodeConfig config;
        try {
            config = NodeConfigReader.readConnection(file, overrides);
        } catch (ConfigException alsoInvalid) {
            throw invalid; // it lists all errors
        }
        if (!hasWarned) {
            hasWarned = true;
            spec.commandLine()
                    .getErr()
                    .println("warning: a node would not start with this file: " + invalid.getMessage());
        }
        return config;
    }

    /** From now on, only warns about errors in settings that a connection to the group does not need. */
    public void tolerateUnrelatedErrors() {
        isTolerant = true;
    }

    /** Reads the configuration of one node, or returns null if no file is given. */
    public @Nullable NodeConfig readIfGiven(@Nullable Path file) throws ConfigException {
        if (file == null) {
            requireNone();
            return null;
        }
        return read(file);
    }

    /** Fails if values were given, for a command line without a file to apply them to. */
    public void requireNone() {
        if (!settings.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--set requires --config FILE");
        }
    }

    /** Returns the arguments that make a child process read the file in the same way. */
    public List<String> arguments(@Nullable Path file) {
        return file == null
                ? List.of()
                : Stream.concat(
                                Stream.of("--config=" + file.toAbsolutePath()),
                                settings.stream().map(setting -> "--set=" + setting))
                        .toList();
    }
}
