package io.dsfm.ratis.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code listen} and {@code api} sections. */
final class NetworkReader {

    private static final String HOST_FORM =
            "[\\w.-]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]*(%[\\w.-]+)?|\\[[^\\]]+]";
    private static final Pattern HOST = Pattern.compile("(?![0-9]+$)(" + HOST_FORM + ")");
    private static final String HOST_RULE = "a host without a port, such as 0.0.0.0 or '::'";
    private static final String ADDRESS_RULE = "a host, host:port or [ipv6]:port, such as 0.0.0.0:7001";

    private NetworkReader() {}

    /** Reads the sections. {@code self} is null if this node's entry is invalid. */
    static Network read(YamlSection root, NodeConfig.@Nullable Member self, Map<String, HostPort> external) {
        YamlSection section = root.section("listen", "host");
        String host = section.text("host", HOST, HOST_RULE, "");
        HostPort raft = address(section, "raft", host, self == null ? null : self.raftAddress());
        HostPort client = address(section, "client", host, self == null ? null : self.clientAddress());
        HostPort http = address(section, "http", host, self == null ? null : self.httpAddress());
        boolean lacksHttpPort = self != null && http == null;
        if (lacksHttpPort && section.isValid() && section.has("http")) {
            section.reject(
                    "http",
                    section.text("http", HOST, ADDRESS_RULE, host),
                    "host:port, because this node has no http-address to take the port from");
        }
        boolean tunnels = section.choice("tunnels", List.of("on", "off"), "on").equals("on");
        section.end();
        Network network = new Network(raft, client, http, tunnels, external).withDeploy(deploy(root));
        return network.withApi(api(root, self == null ? null : network.listening(self)));
    }

    /** Tools for YAML 1.1, such as Helm, rewrite "on" and "off" as "true" and "false". */
    private static boolean deploy(YamlSection root) {
        if (root.isText("deploy", "true")) {
            return true;
        }
        if (root.isText("deploy", "false")) {
            return false;
        }
        return root.choice("deploy", List.of("on", "off"), "off").equals("on");
    }

    private static @Nullable Api api(YamlSection root, NodeConfig.@Nullable Member listening) {
        if (!root.isGiven("api") || root.isText("api", "off")) {
            return null;
        }
        YamlSection section = root.section("api", "address");
        HostPort address = section.address("address");
        int calls = (int) section.count("max-calls", 1, 65_536, Api.DEFAULT_CALLS);
        int connections = (int) section.count("max-connections", 1, 100_000, Api.DEFAULT_CONNECTIONS);
        int bytes = (int) section.size("max-bytes", 1 << 20, 1 << 30, Api.DEFAULT_BYTES);
        section.end();
        if (address == null) {
            return null;
        }
        if (address.host().equals("*")) {
            section.reject("address", address, "0.0.0.0 or [::] as the host, to listen on all interfaces");
        } else if (listening != null) {
            rejectOverlap(section, address, "Raft", listening.raftAddress());
            rejectOverlap(section, address, "client", listening.clientAddress());
            rejectOverlap(section, address, "HTTP", listening.httpAddress());
        }
        return new Api(address, calls, connections, bytes);
    }

    private static void rejectOverlap(YamlSection section, HostPort api, String name, @Nullable HostPort other) {
        if (other == null || other.port() != api.port()) {
            return;
        }
        if (other.isWildcard() || api.isWildcard() || other.host().equals(api.host())) {
            section.reject("address", api, "a port of its own; this node's " + name + " port listens at " + other);
        }
    }

    private static @Nullable HostPort address(
            YamlSection section, String key, String host, @Nullable HostPort advertised) {
        String text = section.text(key, Pattern.compile("[!-~]+"), ADDRESS_RULE, host);
        if (text.isEmpty()) {
            return null;
        }
        if (HOST.matcher(text).matches()) {
            return advertised == null ? null : new HostPort(text.replaceAll("[\\[\\]]", ""), advertised.port());
        }
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            section.reject(key, text, ADDRESS_RULE);
            return null;
        }
    }
}
