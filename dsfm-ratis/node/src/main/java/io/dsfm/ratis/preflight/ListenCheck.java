package io.dsfm.ratis.preflight;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks before startup that a node can bind its addresses. The servers that bind them later report failures less
 * clearly.
 *
 * <p>Threading: thread-safe; binds each address briefly.
 */
public final class ListenCheck {

    private static final String API = "api";

    private ListenCheck() {}

    /**
     * Checks the node's own addresses.
     *
     * @throws ConfigException if an address is in use, not local or unresolvable. If another process holds the node's
     *     data directory, that is reported too, as the likely cause
     */
    public static void check(NodeConfig config) throws ConfigException {
        List<Problem> problems = new ArrayList<>();
        NodeConfig.Member listening = config.listening();
        Network network = config.network();
        // All ports stay bound until the end, which also finds two listen addresses that overlap.
        try (ServerSocket raft = new ServerSocket();
                ServerSocket client = new ServerSocket();
                ServerSocket http = new ServerSocket();
                ServerSocket api = new ServerSocket()) {
            bind(config, raft, "raft", network.raft() != null, listening.raftAddress(), problems);
            bind(config, client, "client", network.client() != null, listening.clientAddress(), problems);
            HostPort httpAddress = listening.httpAddress();
            if (httpAddress != null) {
                bind(config, http, "http", network.http() != null, httpAddress, problems);
            }
            Api settings = config.api();
            if (settings != null) {
                bind(config, api, API, true, settings.address(), problems);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a socket", e);
        }
        if (!problems.isEmpty()) {
            DataDirectory.findOtherProcess(config).ifPresent(problems::add);
            throw new ConfigException(problems);
        }
    }

    private static String key(NodeConfig config, String port, boolean isSeparate) {
        if (port.equals(API)) {
            return "api.address";
        }
        return isSeparate
                ? "listen." + port
                : "members[" + config.members().indexOf(config.self()) + "]." + port + "-address";
    }

    private static void bind(
            NodeConfig config,
            ServerSocket socket,
            String port,
            boolean isSeparate,
            HostPort address,
            List<Problem> problems) {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        try {
            if (resolved.isUnresolved()) {
                throw new IOException("unknown host");
            }
            socket.setReuseAddress(true); // connections from an earlier run may be in TIME_WAIT
            socket.bind(resolved);
        } catch (IOException e) {
            boolean isForeign = !isSeparate && !String.valueOf(e.getMessage()).contains("in use");
            problems.add(new Problem(
                    "node " + config.node() + " of group " + config.group(),
                    key(config, port, isSeparate),
                    "cannot listen at " + address + " (" + e.getMessage() + ")",
                    "an address of this machine with a free port"
                            + (isForeign ? "; in a container or behind NAT, set 'listen: 0.0.0.0'" : "")));
        }
    }
}
