package io.dsfm.ratis.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code listen} section. */
final class NetworkReader {

    private static final String HOST_FORM =
            "[\\w.-]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]*(%[\\w.-]+)?|\\[[^\\]]+]";
    private static final Pattern HOST = Pattern.compile("(?![0-9]+$)(" + HOST_FORM + ")");
    private static final String HOST_RULE = "a host without a port, such as 0.0.0.0 or '::'";
    private static final String ADDRESS_RULE = "a host, host:port or [ipv6]:port, such as 0.0.0.0:7001";

    private NetworkReader() {}

    /** Reads the section. {@code self} is null if this node's entry is invalid. */
    static Network read(YamlSection root, NodeConfig.@Nullable Member self, Map<String, HostPort> external) {
        YamlSection section = root.section("listen", "host");
        String host = section.text("host", HOST, HOST_RULE, "");
        HostPort raft = address(section, "raft", host, self == null ? null : self.raftAddress());
        HostPort client = address(section, "client", host, self == null ? null : self.clientAddress());
        HostPort http = address(section, "http", host, self == null ? null : self.httpAddress());
        if (self != null && http == null && section.isValid() && section.has("http")) {
            section.reject(
                    "http",
                    section.text("http", HOST, ADDRESS_RULE, host),
                    "host:port, because this node has no http-address to take the port from");
        }
        boolean tunnels = section.choice("tunnels", List.of("on", "off"), "on").equals("on");
        section.end();
        return new Network(raft, client, http, tunnels, external);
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
