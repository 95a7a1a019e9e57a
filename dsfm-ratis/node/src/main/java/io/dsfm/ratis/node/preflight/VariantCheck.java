package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NearestWord;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.SizeText;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.IdentityRepair;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the application and variants named in a configuration to their providers. */
public final class VariantCheck {

    /** Providers by application and variant. */
    private final SortedMap<String, SortedMap<String, StateMachineProvider>> known = new TreeMap<>();

    private final String application;
    private final String where;
    private final List<Problem> problems = new ArrayList<>();

    private VariantCheck(String application, String where, Iterable<StateMachineProvider> providers) {
        this.application = application;
        this.where = where;
        providers.forEach(this::add);
    }

    /** The providers of a node's instances, in configuration order. */
    public record Chosen(List<StateMachineProvider> full, List<StateMachineProvider> shadows) {

        public List<StateMachineProvider> all() {
            return Stream.concat(full.stream(), shadows.stream()).toList();
        }

        /** Returns the application version to start with: the stored data's if it is installed, else the full instances'. */
        public int version(NodeConfig config) throws DamagedDataException {
            int own = full.get(0).specificationVersion();
            int stored = DataDirectory.storedVersion(config, own);
            boolean isInstalled = full.stream().allMatch(provider -> executes(provider, stored))
                    || shadows.stream().anyMatch(provider -> executes(provider, stored));
            // The jar is in the data directory, or will be fetched.
            boolean isDeployed = config.network().deploy()
                    && Files.isDirectory(config.dataDirectory().resolve("jars"));
            return isInstalled || isDeployed ? stored : own;
        }

        /** Rebuilds the data directory's identity file if it is damaged. Call it before {@link #version}, which reads it. */
        public void repairIdentity(NodeConfig config) throws ConfigException, DamagedDataException {
            if (IdentityRepair.isNeeded(config)) {
                IdentityRepair.run(config, versionOfNewestSnapshot(config));
            }
        }

        private int versionOfNewestSnapshot(NodeConfig config) {
            try {
                for (SnapshotName snapshot :
                        RaftDirectory.of(config.dataDirectory(), config.group()).allSnapshots()) {
                    if (SnapshotFile.isIntact(snapshot.file())) {
                        return SnapshotFile.versionOf(snapshot.file());
                    }
                }
            } catch (IOException e) {
                // The restore reports it.
            }
            return full.get(0).specificationVersion();
        }
    }

    /**
     * Finds the providers of a node's instances.
     *
     * @param where the configuration file, for messages
     * @param providers the providers on the class path
     * @throws ConfigException if the application or a variant is missing, the full instances implement different
     *     specification versions, a provider is invalid, or it needs a higher output limit
     */
    public static Chosen choose(NodeConfig config, String where, Iterable<StateMachineProvider> providers)
            throws ConfigException {
        VariantCheck check = new VariantCheck(config.application(), where, providers);
        config.instances().forEach(check::addExternal);
        List<StateMachineProvider> all = check.choose(config.instances());
        check.throwIfAny();
        List<StateMachineProvider> full = new ArrayList<>();
        List<StateMachineProvider> shadows = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            (config.instances().get(i).isShadow() ? shadows : full).add(all.get(i));
        }
        check.requireOneVersion(full);
        check.requireOutputBytes(config.limits().outputBytes(), all);
        check.throwIfAny();
        return new Chosen(List.copyOf(full), List.copyOf(shadows));
    }

    private List<StateMachineProvider> choose(List<InstanceProfile> instances) {
        List<StateMachineProvider> chosen = new ArrayList<>();
        for (int i = 0; i < instances.size(); i++) {
            InstanceProfile instance = instances.get(i);
            Path jar = instance.jar();
            StateMachineProvider provider =
                    jar == null ? choose(instance.variant(), i) : open(instance.variant(), jar, i);
            if (provider != null) {
                chosen.add(provider);
            } else if (jar == null && !known.containsKey(application)) {
                break; // an unknown application is reported only once
            }
        }
        return List.copyOf(chosen);
    }

    private @Nullable StateMachineProvider open(String variant, Path jar, int ordinal) {
        try {
            StateMachineProvider provider = VariantJar.open(jar, application, variant);
            requireVersion(jar.toString(), provider);
            return provider;
        } catch (IOException e) {
            report(
                    "variants[" + ordinal + "].jar",
                    String.valueOf(e.getMessage()),
                    "a jar with variant '" + variant + "' of '" + application + "'");
            return null;
        }
    }

    /**
     * Finds the providers of the named variants, for existing data.
     *
     * @param variants the variant names; empty for all variants of the application
     * @param where the source of the names, for messages
     * @param providers the providers on the class path
     * @throws ConfigException if the application or a variant is missing, a variant's specification version differs
     *     from the data's, or a provider is invalid
     */
    public static List<StateMachineProvider> check(
            DataIdentity data, List<String> variants, String where, Iterable<StateMachineProvider> providers)
            throws ConfigException {
        VariantCheck check = new VariantCheck(data.application(), where, providers);
        SortedMap<String, StateMachineProvider> all = check.known.getOrDefault(data.application(), new TreeMap<>());
        List<String> names = variants.isEmpty() ? List.copyOf(all.keySet()) : variants;
        List<StateMachineProvider> chosen =
                check.choose(names.stream().map(InstanceProfile::of).toList());
        for (StateMachineProvider provider : chosen) {
            if (!executes(provider, data.specificationVersion())) {
                check.report(
                        "variants",
                        "'" + provider.variant() + "' implements version " + provider.specificationVersion()
                                + " of the specification of '" + data.application() + "'",
                        "version " + data.specificationVersion() + ", which wrote the data");
            }
        }
        check.throwIfAny();
        return chosen;
    }

    private void report(String key, String found, String accepted) {
        problems.add(new Problem(where, key, found, accepted));
    }

    private void throwIfAny() throws ConfigException {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private void add(StateMachineProvider provider) {
        String source = Variants.classOf(provider).getName();
        requireLabel(source, "application", provider.application());
        requireLabel(source, "variant", provider.variant());
        requireVersion(source, provider);
        StateMachineProvider earlier = known.computeIfAbsent(provider.application(), name -> new TreeMap<>())
                .putIfAbsent(provider.variant(), provider);
        if (earlier != null) {
            problems.add(new Problem(
                    source,
                    "variant",
                    "'" + provider.variant() + "' of '" + provider.application() + "' is also provided by "
                            + Variants.classOf(earlier).getName(),
                    "one provider for each variant"));
        }
    }

    private void requireVersion(String source, StateMachineProvider provider) {
        if (provider.specificationVersion() < 1) {
            problems.add(new Problem(
                    source, "specificationVersion", "found " + provider.specificationVersion(), "a number from 1"));
        } else if (provider.minSpecificationVersion() < 1 || !executes(provider, provider.specificationVersion())) {
            problems.add(new Problem(
                    source,
                    "minSpecificationVersion",
                    "found " + provider.minSpecificationVersion(),
                    "1 to " + provider.specificationVersion() + ", the specificationVersion"));
        }
    }

    private static boolean executes(StateMachineProvider provider, int version) {
        return provider.minSpecificationVersion() <= version && version <= provider.specificationVersion();
    }

    /**
     * A variant that runs as an external command need not be on the class path, but another variant of its application
     * must be.
     */
    private void addExternal(InstanceProfile instance) {
        SortedMap<String, StateMachineProvider> variants = known.get(application);
        if (variants != null && instance.hasProgram()) {
            variants.putIfAbsent(
                    instance.variant(), new ExternalVariant(instance.variant(), variants.get(variants.firstKey())));
        }
    }

    private void requireLabel(String source, String key, String name) {
        if (!NodeConfigReader.LABEL.matcher(name).matches()) {
            problems.add(new Problem(source, key, "found '" + name + "'", NodeConfigReader.LABEL_RULE));
        }
    }

    /** Records a problem and returns null if the variant is not on the class path. */
    private @Nullable StateMachineProvider choose(String variant, int ordinal) {
        SortedMap<String, StateMachineProvider> variants = known.get(application);
        if (variants == null) {
            report(
                    "application",
                    "found '" + application + "', which is not on the class path"
                            + NearestWord.hint(application, known.keySet()),
                    known.isEmpty()
                            ? "an application on the class path, but there is none (DSFM_CLASSPATH adds jars)"
                            : String.join(", ", known.keySet()));
            return null;
        }
        StateMachineProvider provider = variants.get(variant);
        if (provider == null) {
            report(
                    "variants[" + ordinal + "]",
                    "found '" + variant + "', which '" + application + "' does not have"
                            + NearestWord.hint(variant, variants.keySet()),
                    String.join(", ", variants.keySet()));
        }
        return provider;
    }

    private void requireOutputBytes(int limit, List<StateMachineProvider> chosen) {
        String problem = Builds.problemWithOutputBytes(chosen);
        if (problem != null) {
            report("variants", problem, Builds.OUTPUT_BYTES_RULE);
        }
        chosen.stream()
                .filter(provider -> Builds.needsHigherLimit(provider, limit))
                .max(Comparator.comparingInt(StateMachineProvider::requiredOutputBytes))
                .ifPresent(provider -> report(
                        "limits.output-bytes",
                        "found " + SizeText.format(limit) + ", but version " + provider.specificationVersion() + " of '"
                                + provider.application() + "' can produce larger outputs",
                        "at least " + SizeText.format(provider.requiredOutputBytes())));
    }

    private void requireOneVersion(List<StateMachineProvider> chosen) {
        int version = chosen.isEmpty() ? 0 : chosen.get(0).specificationVersion();
        if (chosen.stream().anyMatch(provider -> provider.specificationVersion() != version)) {
            List<String> versions = chosen.stream()
                    .map(provider -> provider.variant() + "=" + provider.specificationVersion())
                    .toList();
            report(
                    "variants",
                    "they implement different versions of the specification: " + String.join(", ", versions),
                    "variants of one version");
        }
    }
}
