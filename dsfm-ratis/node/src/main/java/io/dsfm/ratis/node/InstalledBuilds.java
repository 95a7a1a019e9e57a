package io.dsfm.ratis.node;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.VariantCheck;
import io.dsfm.ratis.node.instance.VersionedReplicas.Build;
import io.dsfm.ratis.peer.Introduction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The builds of the application that a node can run.
 *
 * <p>When the group changes to a version that a full (non-shadow) instance does not execute, the instance switches to
 * one of the shadows' builds of that version, assigned round-robin. The instance keeps its process options, unless the old or the new build is an external
 * program, which can run only itself.
 *
 * <p>Threading: immutable.
 */
final class InstalledBuilds {

    private final List<Build> full = new ArrayList<>();
    private final List<Build> shadows = new ArrayList<>();
    private final Map<Integer, List<Build>> others = new LinkedHashMap<>();
    private final int version;

    /** Pairs the configured instances with their providers; {@code version} is the version of the node's data. */
    InstalledBuilds(NodeConfig config, VariantCheck.Chosen chosen, int version) {
        this.version = version;
        List<InstanceProfile> instances = config.fullInstances();
        for (int i = 0; i < instances.size(); i++) {
            full.add(new Build(instances.get(i), chosen.full().get(i)));
        }
        for (int i = 0; i < config.shadows().size(); i++) {
            Build shadow = new Build(config.shadows().get(i), chosen.shadows().get(i));
            shadows.add(shadow);
            if (shadow.version() != full.get(0).version()) {
                others.computeIfAbsent(shadow.version(), key -> new ArrayList<>())
                        .add(shadow);
            }
        }
    }

    /** The version of the node's data. */
    int version() {
        return version;
    }

    private boolean hasSeveralVersions() {
        return !others.isEmpty()
                || full.stream().allMatch(build -> build.provider().minSpecificationVersion() < build.version());
    }

    /**
     * The version to declare in handshakes. A node without data can start with any version that it has.
     *
     * @param identity the group id, or {@link Introduction#NONE} if the node has no data
     * @param present the version that the node runs
     */
    int handshakeVersion(long identity, int present) {
        return identity == Introduction.NONE && hasSeveralVersions() ? Introduction.ANY_VERSION : present;
    }

    List<Build> shadows() {
        return shadows;
    }

    /** The number of full instances. */
    int instances() {
        return full.size();
    }

    /** The builds that an instance can run: its configured build, then one for each other version of the shadows. */
    List<Build> of(int instance) {
        Build own = full.get(instance);
        List<Build> all = new ArrayList<>(List.of(own));
        others.values().forEach(builds -> all.add(withProcessOf(own, builds.get(instance % builds.size()))));
        return all;
    }

    private static Build withProcessOf(Build own, Build next) {
        InstanceProfile configured = own.profile();
        InstanceProfile profile = next.profile();
        return new Build(
                new InstanceProfile(
                        profile.variant(),
                        profile.name(),
                        profile.settings(),
                        configured.hasProgram() || profile.hasProgram() ? profile.process() : configured.process(),
                        profile.jar(),
                        InstanceProfile.Role.FULL),
                next.provider());
    }
}
