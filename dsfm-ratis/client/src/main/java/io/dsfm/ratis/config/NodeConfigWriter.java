package io.dsfm.ratis.config;

import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.config.NodeConfig.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link NodeConfig} as YAML with every option spelled out. {@link NodeConfigReader} reads it back as an equal
 * value.
 *
 * <p>Threading: stateless.
 */
public final class NodeConfigWriter {

    private NodeConfigWriter() {}

    /** Writes the configuration to a file, replacing any existing file. */
    public static void write(NodeConfig config, Path file) throws IOException {
        Files.writeString(file, format(config));
    }

    /** Returns the configuration as YAML. */
    public static String format(NodeConfig config) {
        Lines lines = new Lines();
        lines.add("group", quoted(config.group()));
        lines.add("node", quoted(config.node()));
        lines.add("data-directory", quoted(config.dataDirectory().toString()));
        lines.add("application", quoted(config.application()));
        lines.add("variants", list(config.instances(), NodeConfigWriter::instance));
        lines.add("release", name(config.release()));
        if (config.network().deploy()) {
            lines.add("deploy", "on");
        }
        if (config.bootstrap() != Bootstrap.AUTO) {
            lines.add("bootstrap", name(config.bootstrap()));
        }
        Duration returnDelay = config.network().priorities().returnDelay();
        if (!returnDelay.equals(LeaderPriorities.NONE.returnDelay())) {
            lines.add("leader-return-delay", DurationText.format(returnDelay));
        }
        members(lines, config);
        listen(lines, config.network());
        api(lines, config.api());
        arbiter(lines, config.arbiter());
        timeouts(lines, config.timeouts());
        lines.section("threads");
        lines.add("  idle", name(config.threads().idle()));
        limits(lines, config.limits());
        snapshots(lines, config.snapshots());
        sessions(lines, config.sessions());
        stream(lines, config.stream());
        tls(lines, config.tls());
        callers(lines, config.network(), config.tls());
        ShardMap shards = config.network().shards();
        return lines.text
                + (shards == null ? "" : shards.toYaml())
                + groups(GroupsReader.CALLS, config.network().calls());
    }

    /** Returns a key with a list of groups; nothing if the list is empty. */
    static String groups(String key, List<NamedGroup> groups) {
        Lines lines = new Lines();
        if (!groups.isEmpty()) {
            lines.section(key);
        }
        for (NamedGroup group : groups) {
            lines.add("  - name", quoted(group.name()));
            if (!group.group().equals(group.name())) {
                lines.add("    group", quoted(group.group()));
            }
            if (!group.addresses().isEmpty()) {
                lines.add("    addresses", list(group.addresses(), address -> quoted(address.toString())));
            }
        }
        return lines.text.toString();
    }

    private static String instance(InstanceProfile instance) {
        String variant = quoted(instance.variant());
        if (instance.equals(InstanceProfile.of(instance.variant()))) {
            return variant;
        }
        List<String> parts = new ArrayList<>(List.of("variant: " + variant));
        if (!instance.name().isEmpty()) {
            parts.add("name: " + quoted(instance.name()));
        }
        if (instance.jar() != null) {
            parts.add("jar: " + quoted(instance.jar().toString()));
        }
        if (!instance.settings().isEmpty()) {
            parts.add("settings: " + map(instance.settings()));
        }
        ProcessOptions process = instance.process();
        if (process != null) {
            parts.add("process: " + process(process));
        }
        if (instance.isShadow()) {
            parts.add("role: shadow" + (process == null ? ", process: none" : ""));
        }
        return "{" + String.join(", ", parts) + "}";
    }

    private static String process(ProcessOptions process) {
        List<String> parts = new ArrayList<>();
        if (process.java() != null) {
            parts.add("java: " + quoted(process.java().toString()));
        }
        if (!process.options().isEmpty()) {
            parts.add("options: " + list(process.options(), NodeConfigWriter::quoted));
        }
        if (!process.command().isEmpty()) {
            parts.add("command: " + list(process.command(), NodeConfigWriter::quoted));
        }
        if (process.replaceAtPercent() != ProcessOptions.NEVER) {
            parts.add("replace-at: " + process.replaceAtPercent() + "%");
        }
        return "{" + String.join(", ", parts) + "}";
    }

    private static <T> String list(List<T> items, Function<T, String> format) {
        return items.stream().map(format).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String map(Map<String, String> texts) {
        return texts.entrySet().stream()
                .map(entry -> quoted(entry.getKey()) + ": " + quoted(entry.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static void members(Lines lines, NodeConfig config) {
        lines.section("members");
        for (Member member : config.members()) {
            lines.add("  - node", quoted(member.node()));
            lines.add("    raft-address", quoted(member.raftAddress().toString()));
            lines.add("    client-address", quoted(member.clientAddress().toString()));
            lines.addIfSet("    http-address", member.httpAddress());
            lines.addIfSet("    external-address", config.network().external().get(member.node()));
            if (member.role() != Role.VOTER) {
                lines.add("    role", name(member.role()));
            }
            int priority = config.network().priorities().of(member.node());
            if (priority > 0) { // older nodes reject the key
                lines.add("    leader-priority", priority);
            }
        }
    }

    /** Writes nothing by default, so that earlier versions can read the file. */
    private static void listen(Lines lines, Network network) {
        boolean hasListenAddress = network.raft() != null || network.client() != null || network.http() != null;
        if (hasListenAddress || !network.tunnels()) {
            lines.section("listen");
            lines.addIfSet("  raft", network.raft());
            lines.addIfSet("  client", network.client());
            lines.addIfSet("  http", network.http());
            lines.add("  tunnels", quoted(network.tunnels() ? "on" : "off"));
        }
    }

    private static void api(Lines lines, @Nullable Api api) {
        if (api != null) {
            lines.section("api");
            lines.addIfSet("  address", api.address());
            lines.add("  max-calls", api.maxCalls());
            lines.add("  max-connections", api.maxConnections());
            lines.add("  max-bytes", SizeText.format(api.maxBytes()));
        }
    }

    private static void arbiter(Lines lines, Arbitration arbiter) {
        lines.section("arbiter");
        lines.add("  policy", quoted(arbiter.policy()));
        lines.add("  dispute", name(arbiter.dispute()));
        lines.add("  stall", DurationText.format(arbiter.stall()));
        if (arbiter.digestInterval() != Arbitration.DEFAULT.digestInterval()) { // older nodes reject the key
            lines.add("  digest-interval", arbiter.digestInterval());
        }
    }

    private static void timeouts(Lines lines, Timeouts timeouts) {
        lines.section("timeouts");
        lines.add("  election-min", DurationText.format(timeouts.electionMin()));
        lines.add("  election-max", DurationText.format(timeouts.electionMax()));
        lines.add("  handshake", DurationText.format(timeouts.handshake()));
        lines.add("  idle", DurationText.format(timeouts.idle()));
        lines.add("  shutdown", DurationText.format(timeouts.shutdown()));
        lines.add("  replication-pause", DurationText.format(timeouts.replicationPause()));
        lines.add("  flush-pause", DurationText.format(timeouts.flushPause()));
    }

    private static void limits(Lines lines, Limits limits) {
        lines.section("limits");
        lines.add("  input-bytes", SizeText.format(limits.inputBytes()));
        lines.add("  output-bytes", SizeText.format(limits.outputBytes()));
        lines.add("  entry-bytes", SizeText.format(limits.entryBytes()));
        lines.add("  entry-inputs", limits.entryInputs());
        lines.add("  entries-in-flight", limits.entriesInFlight());
        lines.add("  pending-inputs", limits.pendingInputs());
        lines.add("  queued-inputs", limits.queuedInputs());
        lines.add("  connections", limits.connections());
        lines.add("  connection-bytes", SizeText.format(limits.connectionBytes()));
    }

    private static void snapshots(Lines lines, Snapshots snapshots) {
        lines.section("snapshots");
        lines.add("  every-entries", snapshots.everyEntries());
        lines.add("  every-bytes", SizeText.format(snapshots.everyBytes()));
        lines.add("  kept", snapshots.kept());
        lines.add("  segment-bytes", SizeText.format(snapshots.segmentBytes()));
        if (snapshots.erasure() != null) {
            lines.section("erasure");
            lines.add("  max-age", DurationText.format(snapshots.erasure().maxAge()));
            lines.add("  log", DurationText.format(snapshots.erasure().log()));
            lines.add("  results", DurationText.format(snapshots.erasure().results()));
        }
    }

    private static void sessions(Lines lines, SessionLimits sessions) {
        lines.section("sessions");
        lines.add("  timeout", DurationText.format(sessions.timeout()));
        lines.add("  sessions", sessions.sessions());
        lines.add("  answers-kept", sessions.answersKept());
        lines.add("  answer-bytes-kept", SizeText.format(sessions.answerBytesKept()));
        if (sessions.forgetsExpiredIds()) { // older versions reject the key
            lines.add("  expired-ids", "forget");
        }
        Idempotency keys = sessions.idempotency();
        if (!keys.equals(Idempotency.DEFAULT)) { // older versions reject the section
            lines.section("idempotency");
            lines.add("  min-retention", DurationText.format(keys.minRetention()));
            lines.add("  retention", DurationText.format(keys.retention()));
            lines.add("  max-bytes", SizeText.format(keys.maxBytes()));
            if (keys.softMaxBytes() != keys.maxBytes()) {
                lines.add("  soft-max-bytes", SizeText.format(keys.softMaxBytes()));
            }
        }
    }

    private static void stream(Lines lines, NodeConfig.Stream stream) {
        lines.section("stream");
        lines.add("  memory-results", stream.memoryResults());
        lines.add("  memory-bytes", SizeText.format(stream.memoryBytes()));
        lines.add("  disk-results", stream.diskResults());
        lines.add("  disk-bytes", SizeText.format(stream.diskBytes()));
        lines.add("  stall", DurationText.format(stream.stall()));
    }

    private static void tls(Lines lines, @Nullable Tls tls) {
        if (tls == null) {
            return;
        }
        lines.section("tls");
        lines.add("  certificate", quoted(tls.certificate().toString()));
        lines.add("  key", quoted(tls.key().toString()));
        lines.add("  trust", quoted(tls.trust().toString()));
        lines.add("  client-certificates", name(tls.clientCertificates()));
    }

    private static void callers(Lines lines, Network network, NodeConfig.@Nullable Tls tls) {
        List<Permission> permissions = new ArrayList<>(tls == null ? List.of() : tls.permissions());
        if (network.callers()) {
            lines.add("callers", quoted("on"));
        } else if (network.areCallersOff()) {
            lines.add("callers", quoted("off"));
        }
        Tokens tokens = network.tokens();
        if (tokens != null) {
            lines.section("tokens");
            lines.add("  issuer", quoted(tokens.issuer()));
            lines.add("  audience", quoted(tokens.audience()));
            if (!tokens.clients().isEmpty()) {
                lines.add(
                        "  clients",
                        tokens.clients().stream()
                                .map(NodeConfigWriter::quoted)
                                .collect(Collectors.joining(", ", "[", "]")));
            }
            lines.add("  keys", quoted(tokens.keys()));
            lines.add("  refresh", DurationText.format(tokens.refresh()));
            lines.add("  api-tls", quoted(tokens.apiTls() ? "auto" : "off"));
            permissions.addAll(tokens.permissions());
        }
        if (!permissions.isEmpty()) {
            lines.section("permissions");
        }
        for (Permission permission : permissions) {
            lines.add("  - name", quoted(permission.name()));
            lines.add(
                    "    may", permission.may().stream().map(Right::text).collect(Collectors.joining(", ", "[", "]")));
            if (!permission.methods().isEmpty()) {
                lines.add(
                        permission.isDelegation() ? "    for" : "    methods",
                        permission.methods().stream()
                                .map(NodeConfigWriter::quoted)
                                .collect(Collectors.joining(", ", "[", "]")));
            }
        }
    }

    /** Returns the YAML spelling of an enum constant. */
    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Quotes a string, because other YAML parsers could read a bare name as a number, a boolean or null. */
    private static String quoted(String text) {
        return "'" + Variables.escape(text).replace("'", "''") + "'";
    }

    private static final class Lines {

        private final StringBuilder text = new StringBuilder();

        void section(String name) {
            text.append(name).append(":\n");
        }

        void addIfSet(String key, @Nullable HostPort address) {
            if (address != null) {
                add(key, quoted(address.toString()));
            }
        }

        void add(String key, Object value) {
            text.append(key).append(": ").append(value).append('\n');
        }
    }
}
