package io.dsfm.ratis.config;

import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Stream;
import io.dsfm.ratis.config.NodeConfig.Threads;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.config.NodeConfig.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * Reads a {@link NodeConfig} from YAML. Keys are the hyphenated component names, and durations and sizes have units.
 * Every value is validated, and all errors are reported together. YAML tags never instantiate objects.
 *
 * <p>Threading: stateless.
 */
public final class NodeConfigReader {

    /** The syntax of group names and node ids. */
    public static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,64}");

    static final String NAME_RULE = "1 to 64 characters of a-z, A-Z, 0-9, '.', '_' and '-'";

    /** Internal: the valid names of applications and variants. */
    public static final Pattern LABEL = Pattern.compile("[a-z0-9-]{1,64}");

    /** Internal: describes {@link #LABEL} in messages. */
    public static final String LABEL_RULE = "1 to 64 characters of a-z, 0-9 and '-'";

    private static final Pattern POLICY = Pattern.compile("earliest|majority|sticky:[1-9][0-9]{0,8}|agree:[1-8]");
    private static final String POLICY_RULE = "earliest, majority, sticky:WINDOW or agree:N";
    private static final String NODE_SOURCES = ", here, in " + Overrides.NODE_VARIABLE + " or with --set node=NAME";
    private static final Set<String> CONNECTION_KEYS = Set.of("group", "node", "members", "listen", "tls");
    private static final int MAX_MEMBERS = 9;
    private static final int MAX_VARIANTS = 8;

    private NodeConfigReader() {}

    /**
     * Reads a configuration file. Relative paths are resolved against the file's directory. TLS files are not opened
     * yet. Variables and the node's name may come from this process's environment.
     *
     * @throws ConfigException if the file is unreadable or invalid
     */
    public static NodeConfig read(Path file) throws ConfigException {
        return read(file, Overrides.ofEnvironment());
    }

    /** Like {@link #read(Path)}, with the given overrides. */
    public static NodeConfig read(Path file, Overrides overrides) throws ConfigException {
        return parse(YamlFile.read(file), file, overrides);
    }

    /**
     * Reads only the keys that are needed to connect to the group, so that errors in other keys do not matter. The other
     * settings of the result are defaults or placeholders, and must not be used.
     */
    public static NodeConfig readConnection(Path file, Overrides overrides) throws ConfigException {
        String yaml = YamlFile.read(file);
        Node document = YamlFile.compose(yaml, file);
        if (document instanceof MappingNode root) {
            root.getValue()
                    .removeIf(entry -> !(entry.getKeyNode() instanceof ScalarNode key
                            && CONNECTION_KEYS.contains(key.getValue())));
        }
        Map<String, String> values = new HashMap<>(overrides.values());
        List.of("data-directory", "application", "variants").forEach(required -> values.put(required, "unused"));
        YamlProblems problems = new YamlProblems(file.toString(), yaml);
        YamlValues outside =
                new YamlValues(new Overrides(overrides.environment(), values, overrides.needsNode()), problems);
        return read(document, file, overrides.needsNode(), outside);
    }

    /**
     * Parses a configuration without overrides.
     *
     * @param file the origin of the text, for messages and relative paths; need not exist
     */
    public static NodeConfig parse(String yaml, Path file) throws ConfigException {
        return parse(yaml, file, Overrides.NONE);
    }

    /** Like {@link #parse(String, Path)}, with the given overrides. */
    public static NodeConfig parse(String yaml, Path file, Overrides overrides) throws ConfigException {
        YamlProblems problems = new YamlProblems(file.toString(), yaml);
        YamlValues outside = new YamlValues(overrides, problems);
        return read(YamlFile.compose(yaml, file), file, overrides.needsNode(), outside);
    }

    /**
     * Reads a configuration from values by key, such as {@code members[0].node}, as if all were given with {@code --set}.
     *
     * @throws ConfigException if a key is unknown or missing, or a value is invalid
     */
    public static NodeConfig of(Map<String, String> values) throws ConfigException {
        YamlProblems problems = new YamlProblems(ConfigValues.SOURCE, "");
        YamlValues outside = new YamlValues(Overrides.NONE, problems);
        return read(ConfigValues.compose(values, outside), Path.of(ConfigValues.SOURCE), true, outside);
    }

    private static NodeConfig read(@Nullable Node document, Path file, boolean needsNode, YamlValues outside)
            throws ConfigException {
        YamlSection root = new YamlSection("", document, outside);

        String group = root.text("group", NAME, NAME_RULE);
        boolean isNamed = needsNode || root.has("node");
        String sources = root.has("node") || root.isWithoutFile("node") ? "" : NODE_SOURCES;
        String named = isNamed ? root.text("node", NAME, NAME_RULE + sources) : null;
        Map<String, HostPort> external = new HashMap<>();
        Set<String> ids = new TreeSet<>();
        Map<String, Integer> priorities = new HashMap<>();
        List<Member> members = members(root, ids, external, priorities);
        Member self = members.stream()
                .filter(member -> !isNamed || member.node().equals(named))
                .findFirst()
                .orElse(null);
        String node = self == null ? named : self.node();
        ConfigPaths paths = new ConfigPaths(file, node == null ? "" : node);
        Path dataDirectory = paths.read(root, "data-directory", "the path of a directory");
        String application = root.text("application", LABEL, LABEL_RULE);
        List<InstanceProfile> listed = root.items(
                "variants",
                MAX_VARIANTS,
                LABEL,
                LABEL_RULE,
                InstanceProfile::of,
                section -> InstanceProfileReader.read(section, paths));
        List<InstanceProfile> staggered = StaggerReader.read(root, Objects.requireNonNullElse(listed, List.of()));
        List<InstanceProfile> instances = listed == null ? null : staggered;
        if (named != null && !ids.isEmpty() && !ids.contains(named)) {
            root.reject("node", named, "the id of one of the members: " + String.join(", ", ids));
        }
        Network network = NetworkReader.read(root, self, external).withPriorities(priorities(root, priorities));
        Release release = root.choice("release", Release.COMMITTED);
        int full = instances == null
                ? MAX_VARIANTS
                : (int) instances.stream()
                        .filter(instance -> !instance.isShadow())
                        .count();
        if (full == 0 && instances != null && !instances.isEmpty()) {
            root.reject("variants", "only shadows", "at least one instance without role: shadow");
        }
        Arbitration arbiter = root.section("arbiter").read(section -> arbiter(section, full));
        Bootstrap bootstrap = root.choice("bootstrap", Bootstrap.AUTO);
        Timeouts timeouts = root.section("timeouts").read(NodeConfigReader::timeouts);
        Threads threads =
                root.section("threads").read(section -> new Threads(section.choice("idle", Threads.DEFAULT.idle())));
        Limits limits = root.section("limits").read(NodeConfigReader::limits);
        SessionLimits sessions = root.section("sessions")
                .read(section -> sessions(section, Idempotency.read(root.section("idempotency"))));
        YamlSection ages = root.sectionIfGiven("erasure");
        Erasure erasure = ages == null ? null : ages.read(section -> Erasure.read(section, sessions));
        Snapshots snapshots = root.section("snapshots").read(section -> snapshots(section, erasure));
        Stream stream = root.section("stream").read(NodeConfigReader::stream);
        List<Permission> permissions = PermissionReader.read(root);
        Tls tls = tls(root.sectionIfGiven("tls"), PermissionReader.select(permissions, false), paths);
        network = PermissionReader.readCallers(root, network, permissions, paths);
        boolean seesCertificates = tls != null && tls.clientCertificates() == NodeConfig.ClientCertificates.REQUIRED;
        network = GroupsReader.read(root, network, group, seesCertificates, paths, outside);
        root.end();
        outside.end();

        outside.problems.throwIfAny();
        return new NodeConfig(
                Objects.requireNonNull(group),
                Objects.requireNonNull(node),
                Objects.requireNonNull(dataDirectory),
                members,
                Objects.requireNonNull(application),
                NodeConfigCopy.variantsOf(Objects.requireNonNull(instances)),
                release,
                arbiter,
                timeouts,
                limits,
                snapshots,
                sessions,
                stream,
                tls,
                instances,
                threads,
                network,
                bootstrap);
    }

    private static @Nullable Tls tls(@Nullable YamlSection section, List<Permission> permissions, ConfigPaths paths) {
        if (section == null) {
            return null;
        }
        Path certificate = paths.read(section, "certificate", "the path of the node's certificate in PEM");
        Path key = paths.read(section, "key", "the path of the node's private key in PEM");
        Path trust = paths.read(section, "trust", "the path of the trusted CA certificates in PEM");
        NodeConfig.ClientCertificates clients =
                section.choice("client-certificates", NodeConfig.ClientCertificates.NONE);
        boolean isPossible = permissions.isEmpty() || clients == NodeConfig.ClientCertificates.REQUIRED;
        if (!isPossible) {
            section.reject(
                    "client-certificates",
                    NodeConfigWriter.name(clients),
                    "required, because permissions are based on client certificates");
        }
        section.end();
        boolean hasFiles = certificate != null && key != null && trust != null;
        return hasFiles && isPossible ? new Tls(certificate, key, trust, clients, permissions) : null;
    }

    private static List<Member> members(
            YamlSection root, Set<String> nodes, Map<String, HostPort> external, Map<String, Integer> priorities) {
        List<YamlSection> sections = root.sections(
                "members", MAX_MEMBERS, "a list of 1 to 9 nodes, each with node, raft-address and client-address");
        List<Member> members = new ArrayList<>();

        Set<HostPort> addresses = new HashSet<>();
        Set<HostPort> externals = new HashSet<>();
        for (YamlSection section : sections) {
            String node = section.text("node", NAME, NAME_RULE);
            HostPort raft = memberAddress(section, "raft-address", addresses);
            HostPort client = memberAddress(section, "client-address", addresses);
            HostPort http = section.has("http-address") ? memberAddress(section, "http-address", addresses) : null;
            // An external address may equal the client address, for example if only some members are behind a port
            // mapping.
            HostPort outer =
                    section.has("external-address") ? memberAddress(section, "external-address", externals) : null;
            if (node != null && outer != null) {
                external.put(node, outer);
            }
            Role role = section.choice("role", Role.VOTER);
            int priority = priority(section, role);
            if (node != null) {
                priorities.put(node, priority);
            }
            section.end();
            boolean isDuplicate = node != null && !nodes.add(node);
            if (isDuplicate) {
                section.reject("node", node, "an id that no other member has");
            }
            if (node != null && raft != null && client != null) {
                members.add(new Member(node, raft, client, http, role));
            }
        }
        if (!members.isEmpty() && members.stream().allMatch(member -> member.role() == Role.OBSERVER)) {
            sections.get(0).reject("role", "observer", "voter for at least one member");
        }

        return members;
    }

    private static int priority(YamlSection member, Role role) {
        int priority = (int) member.count("leader-priority", 0, LeaderPriorities.PRIORITY_MAX, 0);
        if (priority > 0 && role == Role.OBSERVER) {
            member.reject("leader-priority", priority, "0, because an observer never leads");
        }
        return priority;
    }

    private static LeaderPriorities priorities(YamlSection root, Map<String, Integer> byNode) {
        Duration delay = root.duration(
                "leader-return-delay",
                LeaderPriorities.DELAY_MIN,
                LeaderPriorities.DELAY_MAX,
                LeaderPriorities.NONE.returnDelay());
        return new LeaderPriorities(byNode, delay);
    }

    private static @Nullable HostPort memberAddress(YamlSection section, String key, Set<HostPort> taken) {
        HostPort address = section.address(key);
        if (address == null) {
            return null;
        }
        if (address.isWildcard()) {
            section.reject(
                    key,
                    address,
                    "an address that others can connect to, not a wildcard; to listen on all interfaces, set 'listen: 0.0.0.0'");
        } else if (!taken.add(address)) {
            section.reject(key, address, "an address that is used nowhere else in 'members'");
        }
        return address;
    }

    private static Arbitration arbiter(YamlSection section, int instances) {
        Arbitration defaults = Arbitration.DEFAULT;
        String policy = section.text("policy", POLICY, POLICY_RULE, defaults.policy());
        if (policy.startsWith("agree:") && Integer.parseInt(policy.substring(6)) > instances) {
            section.reject(
                    "policy", policy, "agree:N with N at most the number of full instances, which is " + instances);
        }
        if (policy.equals("majority") && instances > 1) {
            section.reject(
                    "policy", policy, "majority only with one full instance per node, but this node has " + instances);
        }
        return new Arbitration(
                policy,
                section.choice("dispute", defaults.dispute()),
                section.duration("stall", Duration.ofMillis(100), Duration.ofHours(1), defaults.stall()),
                (int) section.count("digest-interval", 1, 1_000_000_000, defaults.digestInterval()));
    }

    private static Timeouts timeouts(YamlSection section) {
        Timeouts defaults = Timeouts.DEFAULT;
        Duration electionMin =
                section.duration("election-min", Duration.ofMillis(10), Duration.ofSeconds(60), defaults.electionMin());
        Duration electionMax =
                section.duration("election-max", Duration.ofMillis(11), Duration.ofMinutes(2), defaults.electionMax());
        if (section.isValid() && electionMax.compareTo(electionMin) <= 0) {
            section.reject(
                    "election-max",
                    DurationText.format(electionMax),
                    "more than timeouts.election-min, which is " + DurationText.format(electionMin));
        }
        return new Timeouts(
                electionMin,
                electionMax,
                section.duration("handshake", Duration.ofMillis(100), Duration.ofSeconds(60), defaults.handshake()),
                section.duration("idle", Duration.ofSeconds(1), Duration.ofHours(1), defaults.idle()),
                section.duration("shutdown", Duration.ofMillis(100), Duration.ofMinutes(10), defaults.shutdown()),
                section.duration(
                        "replication-pause", Duration.ZERO, Duration.ofSeconds(1), defaults.replicationPause()),
                section.duration("flush-pause", Duration.ZERO, Duration.ofSeconds(1), defaults.flushPause()));
    }

    private static Limits limits(YamlSection section) {
        Limits defaults = Limits.DEFAULT;
        int inputBytes = (int) section.size("input-bytes", 64, 16 << 20, defaults.inputBytes());
        int outputBytes = (int) section.size("output-bytes", 64, 16 << 20, defaults.outputBytes());
        int entryBytes = (int) section.size(
                "entry-bytes", 64 + Limits.ENTRY_OVERHEAD_BYTES, Limits.ENTRY_BYTES_MAX, defaults.entryBytes());
        if (section.isValid() && entryBytes < inputBytes + Limits.ENTRY_OVERHEAD_BYTES) {
            section.reject(
                    "entry-bytes",
                    SizeText.format(entryBytes),
                    "at least limits.input-bytes + 1KiB, which is "
                            + SizeText.format(inputBytes + Limits.ENTRY_OVERHEAD_BYTES));
        }
        return new Limits(
                inputBytes,
                outputBytes,
                entryBytes,
                (int) section.count("entry-inputs", 1, Limits.ENTRY_INPUTS_MAX, defaults.entryInputs()),
                (int) section.count("entries-in-flight", 1, Limits.ENTRIES_IN_FLIGHT_MAX, defaults.entriesInFlight()),
                (int) section.count("pending-inputs", 16, 1 << 20, defaults.pendingInputs()),
                (int) section.count("queued-inputs", 1 << 10, 1 << 20, defaults.queuedInputs()),
                (int) section.count("connections", 1, 100_000, defaults.connections()),
                (int) section.size("connection-bytes", 64 << 10, 1 << 30, defaults.connectionBytes()));
    }

    private static Snapshots snapshots(YamlSection section, @Nullable Erasure erasure) {
        Snapshots defaults = Snapshots.DEFAULT;
        return new Snapshots(
                section.count("every-entries", 100, 1_000_000_000, defaults.everyEntries()),
                section.size("every-bytes", 1 << 20, 1L << 40, defaults.everyBytes()),
                (int) section.count("kept", 1, 100, defaults.kept()),
                (int) section.size("segment-bytes", 64 << 10, 1 << 30, defaults.segmentBytes()),
                erasure);
    }

    private static SessionLimits sessions(YamlSection section, Idempotency idempotency) {
        SessionLimits defaults = SessionLimits.DEFAULT;
        SessionLimits limits = new SessionLimits(
                section.duration("timeout", Duration.ofSeconds(1), Duration.ofDays(30), defaults.timeout()),
                (int) section.count("sessions", 1, 1_000_000, defaults.sessions()),
                (int) section.count("answers-kept", 1, 65_536, defaults.answersKept()),
                (int) section.size("answer-bytes-kept", 1 << 10, 1 << 30, defaults.answerBytesKept()),
                idempotency);
        String expiredIds = section.choice("expired-ids", List.of("remember", "forget"), "remember");
        return expiredIds.equals("forget") ? limits.forgettingExpiredIds() : limits;
    }

    private static Stream stream(YamlSection section) {
        Stream defaults = Stream.DEFAULT;
        long diskBytes = section.size("disk-bytes", 0, 16L << 40, defaults.diskBytes());
        if (section.isValid() && diskBytes > 0 && diskBytes < 1 << 20) {
            section.reject("disk-bytes", SizeText.format(diskBytes), "0B to keep nothing on disk, or 1MiB to 16TiB");
        }
        return new Stream(
                (int) section.count("memory-results", 16, 1 << 24, defaults.memoryResults()),
                section.size("memory-bytes", 64 << 10, 64L << 30, defaults.memoryBytes()),
                section.count("disk-results", 16, 1_000_000_000_000_000L, defaults.diskResults()),
                diskBytes,
                section.duration("stall", Duration.ofMillis(100), Duration.ofHours(1), defaults.stall()));
    }
}
