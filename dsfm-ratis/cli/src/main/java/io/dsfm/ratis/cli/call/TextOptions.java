package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupFormats;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that choose the text format of inputs, queries and results.
 *
 * <p>Threading: the main thread.
 */
final class TextOptions {

    @Option(
            names = "--application",
            paramLabel = "NAME",
            description = "Use this application's text format (default: the application that the group runs).")
    private @Nullable String application;

    @Option(names = "--hex", description = "Read and print raw bytes in hexadecimal.")
    private boolean hexadecimal;

    @Option(names = "--json", description = "Print one JSON object per line, with both text and bytes.")
    private boolean json;

    boolean json() {
        return json;
    }

    /**
     * Finds the text formats. A service's come from the group. Without a schema, the format of the newest jar also covers
     * older versions.
     */
    Formats formats(GroupOptions group) throws ConfigException, CommandException {
        if (hexadecimal) {
            return Formats.of(TextFormat.HEXADECIMAL);
        }
        String name = application == null ? ofGroup(group) : application;
        boolean hasNodeAnswered = application == null && group.config() == null;
        Formats ofSchema = hasNodeAnswered && hasServiceJar() ? ofSchema(group, name) : null;
        if (ofSchema != null) {
            return ofSchema;
        }
        List<StateMachineProvider> builds;
        try {
            builds = builds(group, name);
        } catch (CommandException noJar) {
            return withoutJar(group, name, noJar);
        }
        if (newest(builds).schema().length == 0) {
            return Formats.of(newest(builds).textFormat());
        }
        GroupFormats versions = GroupFormats.of(group, name, () -> builds);
        try {
            return new Formats(
                    versions.active().orElseGet(() -> versions.known().get(0)), versions);
        } catch (CommandException unreachable) {
            return new Formats(versions.known().get(0), versions); // the request itself waits for the group
        }
    }

    private static boolean hasServiceJar() {
        return ApplicationClassPath.ofProcess()
                .loader()
                .map(loader -> loader.getResource("META-INF/dsfm/services"))
                .isPresent();
    }

    /** Defers loading the service's jar, which is slow and rarely needed. Returns null if the group gives no schema. */
    private @Nullable Formats ofSchema(GroupOptions group, String name) throws ConfigException {
        GroupFormats versions = GroupFormats.of(group, name, () -> {
            try {
                return builds(group, name);
            } catch (ConfigException | CommandException noJar) {
                return List.of();
            }
        });
        try {
            Optional<TextFormat> active = versions.active();
            if (active.isPresent()) {
                return new Formats(active.get(), versions);
            }
        } catch (CommandException unreachable) {
            // The caller falls back to the jar.
        }
        versions.close();
        return null;
    }

    private Formats withoutJar(GroupOptions group, String name, CommandException noJar)
            throws ConfigException, CommandException {
        GroupFormats versions = GroupFormats.of(group, name, List::of);
        Optional<TextFormat> active = Optional.empty();
        try {
            if (application == null && group.config() != null) {
                NodeRequests.application(group); // waits for a node
            }
            active = versions.active();
        } catch (CommandException unreachable) {
            if (application == null) {
                throw unreachable;
            }
        } finally {
            if (active.isEmpty()) {
                versions.close();
            }
        }
        return new Formats(active.orElseThrow(() -> noJar), versions);
    }

    private static StateMachineProvider newest(List<StateMachineProvider> builds) {
        return Collections.max(builds, Comparator.comparingInt(StateMachineProvider::specificationVersion));
    }

    /** Returns the application's providers, at least one. */
    private List<StateMachineProvider> builds(GroupOptions group, String name)
            throws ConfigException, CommandException {
        List<StateMachineProvider> providers = providers();
        NodeConfig config = group.config();
        if (config != null && config.application().equals(name)) {
            providers.addAll(inJars(config));
        }
        List<StateMachineProvider> builds = providers.stream()
                .filter(provider -> provider.application().equals(name))
                .toList();
        if (builds.isEmpty()) {
            String accepted = providers.isEmpty()
                    ? "its jar on the class path, which has no application"
                    : providers.stream()
                            .map(StateMachineProvider::application)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(", "));
            throw CommandException.usage(
                    "application '" + name + "' is not on the class path; accepted: --hex for raw bytes; or " + accepted
                            + " (DSFM_CLASSPATH adds jars)");
        }
        return builds;
    }

    /** Loads the providers on the class path. All variants of one version are assumed to share a format. */
    private static List<StateMachineProvider> providers() throws CommandException {
        try {
            return new ArrayList<>(Variants.all());
        } catch (ServiceConfigurationError | LinkageError e) {
            throw CommandException.usage(
                    "a state machine provider cannot be loaded: " + (e instanceof LinkageError ? e : e.getMessage()),
                    e);
        }
    }

    private static List<StateMachineProvider> inJars(NodeConfig config) throws CommandException {
        List<StateMachineProvider> providers = new ArrayList<>();
        for (InstanceProfile instance : config.instances()) {
            Path jar = instance.jar();
            if (jar != null) {
                try {
                    providers.add(VariantJar.open(jar, config.application(), instance.variant()));
                } catch (IOException e) {
                    throw CommandException.usage(
                            "the text format cannot be loaded: " + e.getMessage() + "; accepted: --hex", e);
                }
            }
        }
        return providers;
    }

    private static String ofGroup(GroupOptions group) throws ConfigException, CommandException {
        NodeConfig config = group.config();
        return config == null ? NodeRequests.application(group) : config.application();
    }
}
