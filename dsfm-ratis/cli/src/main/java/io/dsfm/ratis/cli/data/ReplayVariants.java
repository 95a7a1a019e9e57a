package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the variant names of a replay. A name can be an instance in the configuration, a variant on the class path,
 * or a jar.
 *
 * @param config the node's configuration; null if none was given
 * @param where describes the replay, for messages
 */
record ReplayVariants(
        DataIdentity data,
        Path directory,
        @Nullable NodeConfig config,
        String where,
        List<StateMachineProvider> onClassPath) {

    record Named(String name, StateMachineProvider provider) {}

    /** Resolves the names, without checking which specification versions they implement. */
    List<Named> find(List<String> names) throws ConfigException, IOException {
        List<Named> found = new ArrayList<>();
        for (String name : names) {
            found.add(new Named(name, resolve(name, names)));
        }
        return found;
    }

    /** Resolves one of the {@code names}. */
    private StateMachineProvider resolve(String name, List<String> names) throws ConfigException, IOException {
        InstanceProfile instance = instances().stream()
                .filter(each -> each.name().equals(name) || each.label().equals(name))
                .findFirst()
                .orElse(null);
        if (name.endsWith(".jar")) {
            return open(PathText.onCommandLine(name), instance == null ? "" : instance.variant());
        }
        if (instance != null && instance.jar() != null) {
            return open(instance.jar(), instance.variant());
        }
        String variant = instance == null ? name : instance.variant();
        StateMachineProvider stored = storedForData(variant);
        if (stored != null) {
            return stored;
        }
        StateMachineProvider configured = instance == null ? inConfiguredJar(variant) : null;
        return configured != null ? configured : onClassPath(variant, names);
    }

    /** Returns a variant that the class path lacks from an instance's jar, preferably one that executes the data's version. */
    private @Nullable StateMachineProvider inConfiguredJar(String variant) throws ConfigException {
        if (onClassPath.stream().anyMatch(provider -> isVariant(provider, variant))) {
            return null;
        }
        StateMachineProvider found = null;
        for (InstanceProfile instance : instances()) {
            if (instance.jar() != null && instance.variant().equals(variant)) {
                found = open(instance.jar(), variant);
                if (Builds.executes(found, data.specificationVersion())) {
                    break;
                }
            }
        }
        return found;
    }

    private boolean isVariant(StateMachineProvider provider, String variant) {
        return provider.application().equals(data.application())
                && provider.variant().equals(variant);
    }

    /**
     * Returns the default variant, if there is a configuration: its first full instance that is not an external command.
     * After an activation, a shadow's build may be the only one that executes the data's version, and is chosen instead.
     */
    List<Named> configured() throws ConfigException, IOException {
        String variant = config == null ? "" : config.fullInstances().get(0).variant();
        StateMachineProvider stored = storedForData(variant);
        if (stored != null) {
            return List.of(new Named(stored.variant(), stored));
        }
        List<Named> first = List.of();
        if (config != null) {
            for (InstanceProfile instance : Stream.concat(config.fullInstances().stream(), config.shadows().stream())
                    .filter(each -> !each.hasProgram())
                    .toList()) {
                List<Named> found = find(List.of(instance.label()));
                if (Builds.executes(found.get(0).provider(), data.specificationVersion())) {
                    return found;
                }
                if (first.isEmpty() && !instance.isShadow()) {
                    first = found;
                }
            }
        }
        return first;
    }

    /** Returns every available provider of the application, starting with the stored and the configured jars. */
    List<StateMachineProvider> all(String variant) throws ConfigException, IOException {
        List<StateMachineProvider> all = new ArrayList<>(stored(variant));
        for (InstanceProfile instance : instances()) {
            Path jar = instance.jar();
            if (jar != null) {
                all.add(open(jar, instance.variant()));
            }
        }
        onClassPath.stream()
                .filter(provider -> provider.application().equals(data.application()))
                .forEach(all::add);
        return all;
    }

    private List<StateMachineProvider> stored(String variant) throws IOException {
        return config == null || config.network().deploy()
                ? StoredJar.providers(directory, data.application(), variant)
                : List.of();
    }

    /** Returns a stored build of the data's version, unless the class path has that version. */
    private @Nullable StateMachineProvider storedForData(String variant) throws IOException {
        Predicate<StateMachineProvider> fits = build ->
                build.application().equals(data.application()) && Builds.executes(build, data.specificationVersion());
        return onClassPath.stream().anyMatch(fits)
                ? null
                : stored(variant).stream().filter(fits).findFirst().orElse(null);
    }

    private List<InstanceProfile> instances() {
        return config == null ? List.of() : config.instances();
    }

    private StateMachineProvider onClassPath(String variant, List<String> names) throws ConfigException {
        for (StateMachineProvider provider : onClassPath) {
            if (isVariant(provider, variant)) {
                return provider;
            }
        }
        // Fails with a message that lists the available variants.
        return VariantCheck.check(data, names, where, onClassPath).get(names.indexOf(variant));
    }

    private StateMachineProvider open(Path jar, String variant) throws ConfigException {
        try {
            return VariantJar.open(jar, data.application(), variant);
        } catch (IOException e) {
            throw invalid(String.valueOf(e.getMessage()), "a jar with '" + data.application() + "'");
        }
    }

    ConfigException invalid(String found, String accepted) {
        return new ConfigException(new Problem(where, "variants", found, accepted));
    }
}
