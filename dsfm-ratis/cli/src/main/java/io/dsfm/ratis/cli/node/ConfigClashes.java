package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds what the nodes of one process cannot share, before any of them creates its data. A clash that hides behind a host
 * name or a symbolic link is found when the second node starts.
 */
final class ConfigClashes {

    private ConfigClashes() {}

    /** {@code configs} has the content of each of the {@code files}. */
    static void requireNone(List<Path> files, List<NodeConfig> configs) throws ConfigException {
        List<Problem> problems = new ArrayList<>();
        for (int later = 1; later < files.size(); later++) {
            for (int earlier = 0; earlier < later; earlier++) {
                problems.addAll(compare(
                        files.get(later).toString(), configs.get(later), files.get(earlier), configs.get(earlier)));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private static List<Problem> compare(String file, NodeConfig config, Path otherFile, NodeConfig other) {
        if (config.group().equals(other.group())) {
            return List.of(new Problem(
                    file,
                    "group",
                    "found '" + config.group() + "', as in " + otherFile,
                    "one node of each group, because the nodes of a process fail together"));
        }
        List<Problem> problems = new ArrayList<>();
        Path directory = config.dataDirectory().toAbsolutePath().normalize();
        Path otherDirectory = other.dataDirectory().toAbsolutePath().normalize();
        if (directory.startsWith(otherDirectory) || otherDirectory.startsWith(directory)) {
            problems.add(new Problem(
                    file,
                    "data-directory",
                    "found " + directory + ", but " + otherFile + " uses " + otherDirectory,
                    "a separate directory for each node; --set applies to every file"));
        }
        ports(config)
                .forEach((key, address) -> ports(other).forEach((otherKey, otherAddress) -> {
                    if (overlap(address, otherAddress)) {
                        problems.add(new Problem(
                                file,
                                key,
                                "listens at " + address + ", as does " + otherKey + " in " + otherFile,
                                "separate ports for each node; --set applies to every file"));
                    }
                }));
        return problems;
    }

    private static Map<String, HostPort> ports(NodeConfig config) {
        NodeConfig.Member listening = config.listening();
        Map<String, HostPort> ports = new LinkedHashMap<>();
        ports.put("raft-address", listening.raftAddress());
        ports.put("client-address", listening.clientAddress());
        if (listening.httpAddress() != null) {
            ports.put("http-address", listening.httpAddress());
        }
        if (config.api() != null) {
            ports.put("api.address", config.api().address());
        }
        return ports;
    }

    private static boolean overlap(HostPort one, HostPort other) {
        return one.port() == other.port()
                && (one.isWildcard() || other.isWildcard() || one.host().equalsIgnoreCase(other.host()));
    }
}
