package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.stored.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks before startup that a node can bind its addresses. The servers that bind them later report failures less
 * clearly.
 *
 * <p>Threading: thread-safe; binds each address briefly.
 */
public final class ListenCheck {

    private final NodeConfig config;
    private final List<Problem> problems = new ArrayList<>();

    private ListenCheck(NodeConfig config) {
        this.config = config;
    }

    /**
     * Checks the node's own addresses.
     *
     * @throws ConfigException if an address is in use, not local or unresolvable. If another process holds the node's
     *     data directory, that is reported too, as the likely cause
     */
    public static void check(NodeConfig config) throws ConfigException {
        ListenCheck check = new ListenCheck(config);
        NodeConfig.Member listening = config.listening();
        Network network = config.network();
        // All ports stay bound until the end, which also finds two listen addresses that overlap.
        try (ServerSocket raft = new ServerSocket();
                ServerSocket client = new ServerSocket();
                ServerSocket http = new ServerSocket();
                ServerSocket api = new ServerSocket()) {
            check.bind(raft, check.key("raft", network.raft()), listening.raftAddress());
            check.bind(client, check.key("client", network.client()), listening.clientAddress());
            check.bind(http, check.key("http", network.http()), listening.httpAddress());
            check.bind(
                    api,
                    "api.address",
                    config.api() == null ? null : config.api().address());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a socket", e);
        }
        if (!check.problems.isEmpty()) {
            DataDirectory.findOtherProcess(config).ifPresent(check.problems::add);
            throw new ConfigException(check.problems);
        }
    }

    private String key(String port, @Nullable HostPort listenAddress) {
        return listenAddress != null
                ? "listen." + port
                : "members[" + config.members().indexOf(config.self()) + "]." + port + "-address";
    }

    private void bind(ServerSocket socket, String key, @Nullable HostPort address) {
        if (address == null) {
            return;
        }
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        try {
            if (resolved.isUnresolved()) {
                throw new IOException("unknown host");
            }
            socket.setReuseAddress(true); // connections from an earlier run may be in TIME_WAIT
            socket.bind(resolved);
        } catch (IOException e) {
            boolean isForeign =
                    key.startsWith("members") && !String.valueOf(e.getMessage()).contains("in use");
            problems.add(new Problem(
                    "node " + config.node() + " of group " + config.group(),
                    key,
                    "cannot listen at " + address + " (" + e.getMessage() + ")",
                    "an address of this machine with a free port"
                            + (isForeign ? "; in a container or behind NAT, set 'listen: 0.0.0.0'" : "")));
        }
    }
}
