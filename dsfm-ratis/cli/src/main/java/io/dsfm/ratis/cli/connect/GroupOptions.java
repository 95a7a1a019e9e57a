package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DurationConverter;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.ClientToken;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The options that select the group to connect to, its TLS files, the token and the timeout. With a shard map, {@link #shards}
 * derives the options of each shard.
 *
 * <p>Threading: one thread at a time. Each shard's options may have a thread of their own.
 */
public final class GroupOptions {

    static final String NODES_VARIABLE = "DSFM_NODES";

    private static final String TOKEN_VARIABLE = "DSFM_TOKEN";
    private static final Duration LEAST = Duration.ofMillis(1);

    private record Target(String group, List<HostPort> addresses) {}

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Connect to the group in this node configuration.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(
            names = {"-n", "--nodes"},
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Connect to these client addresses, separated by commas (default: the " + NODES_VARIABLE
                    + " environment variable).")
    private @Nullable List<HostPort> nodes;

    @Option(
            names = "--shards",
            paramLabel = "FILE",
            description = "Connect to the shards in this shard map. --config then only supplies the TLS files.")
    private @Nullable Path shardsFile;

    @Option(names = "--shard", paramLabel = "NAME", description = "Connect only to this shard of --shards.")
    private @Nullable String shardName;

    @Option(
            names = "--group-id",
            paramLabel = "ID",
            converter = GroupIds.Converter.class,
            description = "Refuse nodes with another group id than this one, which 'dsfm status' shows.")
    private @Nullable String groupId;

    @Option(
            names = "--tls-trust",
            paramLabel = "FILE",
            description = "A PEM file with the CAs that sign the nodes' certificates (default: from --config).")
    private @Nullable Path tlsTrust;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description =
                    "A PEM file with the client certificate, if the nodes require one (default: the node's certificate from --config).")
    private @Nullable Path tlsCertificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "A PEM file with the client's unencrypted private key.")
    private @Nullable Path tlsKey;

    @Option(
            names = "--tls-server-name",
            paramLabel = "HOST",
            split = ",",
            description = "Also accept a node certificate for this host, when connecting through a forwarded port.")
    private List<String> serverNames = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "A file with a bearer token, which may be replaced while the command runs (default: the token in the "
                            + TOKEN_VARIABLE + " environment variable).")
    private @Nullable Path tokenFile;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            defaultValue = "10s",
            converter = DurationConverter.class,
            description = "The timeout, such as 500ms or 1m (default: ${DEFAULT-VALUE}).")
    private Duration deadline;

    private @Nullable NodeConfig config;
    private @Nullable ShardMap shardMap;
    /** A group that is not named by --config or --nodes. */
    private @Nullable Target target;

    private @Nullable ClientTls tls;
    private @Nullable ClientToken token;
    private @Nullable NodeConnector connector;
    private @Nullable ProgressWatch progress;
    private List<NodeAddress> knownMembers = List.of();
    /** When the deadline started: at the first call of {@link #left}, or at the latest progress. */
    private long startNanos;

    private boolean isStarted;

    /** Returns the group's configuration, which --config gives unless there is a shard map; or null. */
    public @Nullable NodeConfig config() throws ConfigException {
        return hasShardMap() || target != null ? null : givenConfig();
    }

    private @Nullable NodeConfig givenConfig() throws ConfigException {
        if (configFile == null) {
            overrides.requireNone();
        } else if (config == null) {
            if (nodes != null) {
                throw new ParameterException(spec.commandLine(), "--config and --nodes are mutually exclusive");
            }
            config = overrides.read(configFile, false);
        }
        return config;
    }

    /** Whether --shards is given, with or without --shard. */
    public boolean hasShardMap() {
        if (shardsFile == null && shardName != null) {
            throw new ParameterException(spec.commandLine(), "--shard requires --shards FILE");
        }
        return shardsFile != null;
    }

    /** Whether the options name all shards. They then give no addresses: use {@link #shards}. */
    public boolean coversAllShards() {
        return hasShardMap() && shardName == null && target == null;
    }

    /** Returns the name of the chosen shard, or an empty string. */
    public String shardName() {
        return shardName == null ? "" : shardName;
    }

    /** Returns new options for each shard, in the map's order; empty without a map. */
    public List<GroupOptions> shards() throws ConfigException {
        if (groupId != null && coversAllShards()) {
            throw new ParameterException(spec.commandLine(), "--group-id names one group, so it requires --shard NAME");
        }
        List<GroupOptions> shards = new ArrayList<>();
        for (NamedGroup shard : hasShardMap() ? shardMap().shards() : List.<NamedGroup>of()) {
            GroupOptions options = forGroup(shard.group(), shard.addresses());
            options.shardsFile = shardsFile;
            options.shardMap = shardMap;
            options.shardName = shard.name();
            shards.add(options);
        }
        return shards;
    }

    /** Returns options for another group, with the same TLS settings, token and timeout. An empty name accepts any. */
    public GroupOptions forGroup(String group, List<HostPort> addresses) throws ConfigException {
        GroupOptions other = new GroupOptions();
        other.spec = spec;
        other.overrides = new ConfigOverrides();
        other.deadline = deadline;
        other.tls = tls();
        other.token = token();
        other.target = new Target(group, addresses);
        return other;
    }

    /** Returns the map in --shards, which must be given. */
    public ShardMap shardMap() throws ConfigException {
        if (nodes != null) {
            throw new ParameterException(spec.commandLine(), "--shards and --nodes are mutually exclusive");
        }
        if (shardMap == null) {
            shardMap = ShardMap.read(Objects.requireNonNull(shardsFile));
        }
        return shardMap;
    }

    /** Returns null if the group comes from --config, --nodes or the environment. */
    private @Nullable Target target() throws ConfigException {
        if (target != null || !hasShardMap()) {
            return target;
        }
        List<String> names = shardMap().names();
        if (!names.contains(shardName())) {
            String problem = shardName == null
                    ? "this command acts on one group, so --shards requires --shard NAME"
                    : "no such shard in " + shardsFile + ": found '" + shardName + "'";
            throw new ParameterException(spec.commandLine(), problem + "; accepted: " + String.join(", ", names));
        }
        NamedGroup shard = shardMap().shards().get(names.indexOf(shardName));
        target = new Target(shard.group(), shard.addresses());
        return target;
    }

    /** With a shard map, the node in --config may belong to any shard, so it stands for none. */
    private @Nullable NodeConfig ownConfig() throws ConfigException {
        return hasShardMap() ? null : overrides.readIfGiven(configFile);
    }

    /** Returns the node that --config describes, which is dialed at its listen address from now on; null without --config. */
    public @Nullable NodeAddress self() throws ConfigException {
        NodeConfig own = ownConfig();
        if (own == null) {
            return null;
        }
        connector().pin(own.self().clientAddress(), localAddress(own));
        return new NodeAddress(own.node(), own.self().clientAddress());
    }

    /** Like {@link #self}, but keeps the node's other routes, because the command may run on another machine. */
    public @Nullable String nodeName() throws ConfigException {
        NodeConfig own = ownConfig();
        if (own == null) {
            return null;
        }
        connector().prefer(own.self().clientAddress(), localAddress(own));
        return own.node();
    }

    /** The listen address does not depend on DNS or on a port mapping. */
    private static HostPort localAddress(NodeConfig own) {
        HostPort listening = own.listening().clientAddress();
        return listening.isWildcard() ? new HostPort("127.0.0.1", listening.port()) : listening;
    }

    /** Returns the expected group id, or an empty string for any. */
    public String groupId() {
        return groupId == null ? "" : groupId;
    }

    /** Returns the group name, or an empty string if it is unknown. */
    public String group() throws ConfigException {
        Target chosen = target();
        if (chosen != null) {
            return chosen.group();
        }
        NodeConfig known = config();
        return known == null ? "" : known.group();
    }

    /** Returns the nodes given by the options or the environment; never empty. */
    public List<NodeAddress> nodes() throws ConfigException {
        Target chosen = target();
        if (chosen != null) {
            return chosen.addresses().stream().map(NodeAddress::unnamed).toList();
        }
        NodeConfig known = config();
        if (known != null) {
            return known.members().stream()
                    .map(member -> new NodeAddress(member.node(), member.clientAddress()))
                    .toList();
        }
        List<HostPort> addresses = nodes == null ? ofEnvironment() : nodes;
        return addresses.stream().distinct().map(NodeAddress::unnamed).toList();
    }

    /** Lets a command with several steps continue after it has removed the only node that it was given. */
    void rememberMembers(List<NodeAddress> members) {
        knownMembers = members;
    }

    /** Returns the members when this command last found a leader; empty before that. */
    List<NodeAddress> knownMembers() {
        return knownMembers;
    }

    /** For a health check, which an edit of the file must not fail while the node still runs on the old one. */
    public void tolerateUnrelatedErrors() {
        overrides.tolerateUnrelatedErrors();
    }

    /** Returns the addresses that a client starts with, including a configuration's external addresses. */
    public List<HostPort> addresses() throws ConfigException {
        NodeConfig known = config();
        Stream<HostPort> external = known == null
                ? Stream.empty()
                : known.members().stream()
                        .map(member -> known.network().external().get(member.node()))
                        .filter(Objects::nonNull);
        return Stream.concat(nodes().stream().map(NodeAddress::address), external)
                .distinct()
                .toList();
    }

    /** Returns the connector for all connections of this command, which remembers how to reach each node. */
    public NodeConnector connector() throws ConfigException {
        if (connector == null) {
            connector =
                    new NodeConnector(nodes().stream().map(NodeAddress::address).toList(), group(), tls(), token());
            NodeConfig known = config();
            for (NodeConfig.Member member : known == null ? List.<NodeConfig.Member>of() : known.members()) {
                connector.addMember(
                        member.node(),
                        member.clientAddress(),
                        known.network().external().get(member.node()));
            }
        }
        return connector;
    }

    /** The TLS settings for connections to the nodes; null without TLS. */
    public @Nullable ClientTls tls() throws ConfigException {
        if (tls == null) {
            NodeConfig known = givenConfig();
            NodeConfig.Tls own = known == null ? null : known.tls();
            boolean isCertificateGiven = tlsCertificate != null || tlsKey != null;
            if (tlsTrust == null && !isCertificateGiven && serverNames.isEmpty()) {
                tls = known == null ? null : ClientTls.of(known, String.valueOf(configFile));
            } else if (tlsTrust == null && own == null) {
                throw new ParameterException(
                        spec.commandLine(),
                        (isCertificateGiven ? "--tls-certificate and --tls-key require" : "--tls-server-name requires")
                                + " --tls-trust FILE");
            } else {
                Path trust = tlsTrust == null ? own.trust() : tlsTrust;
                boolean isOwn = !isCertificateGiven
                        && own != null
                        && own.clientCertificates() == NodeConfig.ClientCertificates.REQUIRED;
                ClientTls.Builder builder = ClientTls.builder(trust);
                serverNames.forEach(builder::serverName);
                tls = builder.certificate(isOwn ? own.certificate() : tlsCertificate)
                        .key(isOwn ? own.key() : tlsKey)
                        .origin("command line", "--tls-")
                        .build();
            }
        }
        return tls;
    }

    /** The bearer token for connections to the nodes; null for none. */
    public @Nullable ClientToken token() {
        if (token == null) {
            token = tokenFile == null ? tokenOfEnvironment() : tokenOf(tokenFile);
        }
        return token;
    }

    private ClientToken tokenOf(Path file) {
        try {
            return ClientToken.fromFile(file);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--token-file: " + tokenProblem(file, e), e);
        }
    }

    private static String tokenProblem(Path file, IOException failure) {
        // Every JWT starts like this, and the message must not repeat one.
        if (file.toString().startsWith("eyJ")) {
            return "found a token; accepted: the path of a file, or the token in " + TOKEN_VARIABLE;
        }
        boolean isInvalidContent = failure.getCause() != null;
        return isInvalidContent ? failure.getMessage() : "cannot read the file: " + failure;
    }

    private @Nullable ClientToken tokenOfEnvironment() {
        String variable = environment(TOKEN_VARIABLE);
        try {
            return variable.isBlank() ? null : ClientToken.of(variable);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(), "environment: " + TOKEN_VARIABLE + ": " + e.getMessage(), e);
        }
    }

    private String environment(String variable) {
        return spec.root().userObject() instanceof Dsfm program
                ? program.environment().getOrDefault(variable, "")
                : "";
    }

    public ClientOptions clientOptions(long clientId, int window, Duration timeout) throws ConfigException {
        return new ClientOptions(addresses(), group(), clientId, window, timeout, tls(), groupId(), token());
    }

    public StreamOptions.Builder streamOptions() throws ConfigException {
        return StreamOptions.builder(addresses())
                .group(group())
                .groupId(groupId())
                .tls(tls())
                .token(token());
    }

    public Duration deadline() {
        return deadline;
    }

    /** Returns the watch for this command's long requests. Unlike the other methods, any thread may call this one. */
    public synchronized ProgressWatch progress() {
        if (progress == null) {
            progress = new ProgressWatch(spec.commandLine().getErr(), this::restartDeadline, System::nanoTime);
        }
        return progress;
    }

    public synchronized void restartDeadline() {
        isStarted = true;
        startNanos = System.nanoTime();
    }

    /** Returns the time left until the deadline; always positive. */
    public synchronized Duration left() {
        if (!isStarted) {
            restartDeadline();
        }
        Duration left = deadline.minusNanos(System.nanoTime() - startNanos);
        return left.compareTo(LEAST) < 0 ? LEAST : left;
    }

    private List<HostPort> ofEnvironment() {
        String variable = environment(NODES_VARIABLE);
        if (variable.isBlank()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "no group specified: use --nodes HOST:PORT,... or --config FILE, or set " + NODES_VARIABLE);
        }
        try {
            return Stream.of(variable.split(",", -1))
                    .map(GroupOptions::parseAddress)
                    .toList();
        } catch (TypeConversionException e) {
            throw new ParameterException(
                    spec.commandLine(), "environment: " + NODES_VARIABLE + ": " + e.getMessage(), e);
        }
    }

    public static HostPort parseAddress(String value) {
        try {
            return HostPort.parse(value.strip());
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
