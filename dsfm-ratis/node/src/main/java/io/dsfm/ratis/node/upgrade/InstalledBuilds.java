package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.BuildIdentity;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The builds of the application that a node can run.
 *
 * <p>When the group changes to a version that a full (non-shadow) instance does not execute, the instance switches to
 * one of the shadows' builds of that version, assigned round-robin. The variants of a {@link
 * io.dsfm.statemachine.VariantSource} are one implementation, so there a single shadow stands for all variants in its
 * jar, and each instance keeps its variant and its settings.
 *
 * <p>The instance keeps its process options, unless the old or the new build is an external program, which can run only
 * itself.
 *
 * <p>Threading: any thread.
 */
public final class InstalledBuilds {

    private static final Logger LOG = LoggerFactory.getLogger(InstalledBuilds.class);

    /** Erasure adds this setting to every instance of the disk engine, so it does not count as a shadow's own. */
    private static final Set<String> NODE_SETTINGS = Set.of("max-age");

    private final List<Build> full = new ArrayList<>();
    private final List<Build> shadows = new ArrayList<>();
    private final List<List<Build>> ofInstances = new ArrayList<>();
    private final Map<Integer, Set<Long>> identities = new TreeMap<>();
    /** Like {@link #identities}, but depends on which instance runs which build. */
    private final Map<Integer, Long> orderedIdentities = new TreeMap<>();

    private final long profilesIdentity;
    private final int version;
    private final JarStore stored;
    private volatile Supplier<DeployedJars> jars = () -> DeployedJars.NONE;

    /** Pairs the configured instances with their providers; {@code version} is the version of the node's data. */
    public InstalledBuilds(NodeConfig config, VariantCheck.Chosen chosen, int version) {
        this(config, chosen, version, UnaryOperator.identity());
    }

    /** Like the other constructor. {@code placement} gives each build the directory for its files. */
    public InstalledBuilds(NodeConfig config, VariantCheck.Chosen chosen, int version, UnaryOperator<Build> placement) {
        this.version = version;
        if (!config.network().deploy()) {
            FixedJar.recognize(chosen.all(), config.dataDirectory());
        }
        List<InstanceProfile> instances = config.fullInstances();
        for (int i = 0; i < instances.size(); i++) {
            full.add(new Build(instances.get(i), chosen.full().get(i)));
        }
        profilesIdentity = full.stream().mapToLong(BuildIdentity::ofProfile).reduce(0, Digest64::append);
        Map<Integer, List<Build>> others = new LinkedHashMap<>();
        for (int i = 0; i < config.shadows().size(); i++) {
            Build shadow = new Build(config.shadows().get(i), chosen.shadows().get(i));
            shadows.add(shadow);
            if (shadow.version() != full.get(0).version()) {
                others.computeIfAbsent(shadow.version(), key -> new ArrayList<>())
                        .add(shadow);
            }
        }
        for (int i = 0; i < full.size(); i++) {
            List<Build> all = new ArrayList<>(List.of(full.get(i)));
            for (List<Build> builds : others.values()) {
                all.add(successor(i, builds));
            }
            all.forEach(build -> identify(build, config.dataDirectory()));
            ofInstances.add(all.stream().map(placement).toList());
        }
        // Last, because a successor depends on the settings as they were configured.
        full.replaceAll(placement);
        shadows.replaceAll(placement);
        this.stored = new JarStore(
                config.withInstances(full.stream().map(Build::profile).toList()));
    }

    private void identify(Build build, Path dataDirectory) {
        long identity = BuildIdentity.of(build, dataDirectory);
        IntStream.of(version, build.version())
                .filter(each -> Builds.executes(build.provider(), each))
                .distinct()
                .forEach(each -> {
                    identities.computeIfAbsent(each, key -> new TreeSet<>()).add(identity);
                    orderedIdentities.merge(each, identity, Digest64::append);
                });
    }

    /** The {@linkplain BuildIdentity identities} of the configured builds, by the version that they execute. */
    Map<Integer, Set<Long>> identities() {
        return identities;
    }

    /** Identifies the instances and their builds of a version. A deployed jar needs no identity, because the log names it, but its fix does. */
    public long identityOf(int executed) {
        return stored.all().stream()
                .filter(jar -> jar.file().fix() != null
                        && Builds.executes(jar.builds().get(0).provider(), executed))
                .mapToLong(jar -> HexFormat.fromHexDigitsToLong(jar.file().sha256(), 0, 16))
                .reduce(
                        Digest64.append(profilesIdentity, orderedIdentities.getOrDefault(executed, 0L)),
                        Digest64::append);
    }

    public JarStore stored() {
        return stored;
    }

    void follow(Supplier<DeployedJars> named) {
        jars = named;
    }

    /** The jars that the log names. */
    public DeployedJars jars() {
        return jars.get();
    }

    List<Build> configured() {
        return full;
    }

    /** The version of the node's data. */
    public int version() {
        return version;
    }

    public boolean hasSeveralVersions() {
        return stored.isEnabled()
                || ofInstances.get(0).size() > 1
                || full.stream().allMatch(build -> build.provider().minSpecificationVersion() < build.version());
    }

    /**
     * The version to declare in handshakes. A node without data can start with any version that it has.
     *
     * @param identity the group id, or {@link Introduction#NONE} if the node has no data
     * @param present the version that the node runs
     */
    public int handshakeVersion(long identity, int present) {
        return identity == Introduction.NONE && hasSeveralVersions() ? Introduction.ANY_VERSION : present;
    }

    public List<Build> shadows() {
        return shadows;
    }

    public int instances() {
        return full.size();
    }

    /** The builds that an instance can run: its own, one for each other version of the shadows, and the stored jars. */
    public List<Build> of(int instance) {
        List<Build> all = Stream.concat(
                        ofInstances.get(instance).stream(),
                        stored.all().stream().map(jar -> jar.builds().get(instance)))
                .toList();
        return Builds.withoutReplaced(all, Build::provider);
    }

    /**
     * The schema of a version, from the first build that executes the version and has one. A version that this node does
     * not have, or does not know yet, gets the schema of its data.
     */
    public byte[] schema(int active) {
        List<StateMachineProvider> able = providers(active);
        if (able.isEmpty() && active != version) {
            return schema(version);
        }
        return able.stream()
                .map(StateMachineProvider::schema)
                .filter(schema -> schema.length > 0)
                .findFirst()
                .orElse(new byte[0]);
    }

    /** The providers that instances can run for a version. */
    public List<StateMachineProvider> providers(int executed) {
        return providers(executed, jars());
    }

    List<StateMachineProvider> providers(int executed, DeployedJars named) {
        return IntStream.range(0, instances())
                .mapToObj(this::of)
                .flatMap(List::stream)
                .map(Build::provider)
                .filter(provider -> Builds.executes(provider, executed) && Builds.isAdmitted(provider, named))
                .toList();
    }

    /** The version of the data and of each build, as far as they are installed. */
    List<Integer> versions() {
        return Stream.concat(
                        Stream.of(version),
                        ofInstances.stream().flatMap(List::stream).map(Build::version))
                .distinct()
                .filter(each -> !providers(each).isEmpty())
                .toList();
    }

    /** How the builds of a version differ from an earlier schema. */
    List<SchemaChange> changes(byte[] earlierSchema, int later, DeployedJars named) {
        return providers(later, named).stream()
                .filter(provider -> earlierSchema.length > 0)
                .flatMap(provider -> provider.changesFrom(earlierSchema).stream())
                .distinct()
                .toList();
    }

    /** Chooses an instance's build of another version, given the shadows of that version. */
    private Build successor(int instance, List<Build> builds) {
        InstanceProfile own = full.get(instance).profile();
        Build assigned = builds.get(instance % builds.size());
        boolean keepsVariant = Variants.isFromSource(assigned.provider())
                && !assigned.profile().hasProgram();
        Build next = Stream.concat(Stream.of(assigned), builds.stream())
                .filter(build -> !keepsVariant || build.profile().variant().equals(own.variant()))
                .findFirst()
                .orElseGet(() -> sibling(assigned, own.variant()));
        InstanceProfile shadow = next.profile();
        boolean keepsSettings = keepsVariant
                && shadow.variant().equals(own.variant())
                && NODE_SETTINGS.containsAll(shadow.settings().keySet());
        var settings = keepsSettings ? own.settings() : shadow.settings();
        var process = own.hasProgram() || shadow.hasProgram() ? shadow.process() : own.process();
        return new Build(
                new InstanceProfile(shadow.variant(), shadow.name(), settings, process, shadow.jar(), own.role()),
                next.provider());
    }

    /** Returns another variant from a shadow's jar, without settings, or the shadow's build if there is none. */
    private static Build sibling(Build shadow, String variant) {
        InstanceProfile profile = shadow.profile();
        Path jar = profile.jar();
        try {
            StateMachineProvider provider =
                    Variants.find(shadow.provider().application(), variant, jar == null ? "" : jar.toString());
            if (provider.specificationVersion() == shadow.version()) {
                return new Build(
                        new InstanceProfile(variant, profile.name(), Map.of(), profile.process(), jar, profile.role()),
                        provider);
            }
        } catch (IOException e) {
            LOG.warn(
                    "version {} has no variant '{}', so that instance will continue as '{}': {}",
                    shadow.version(),
                    variant,
                    profile.variant(),
                    e.getMessage());
        }
        return shadow;
    }
}
