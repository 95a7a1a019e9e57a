package io.dsfm.ratis.peers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The layout of a cluster, known to both its servers and its client.
 *
 * @param system the {@link SystemUnderTest#name()}
 * @param options the options of the {@link Setup}
 * @param basePort the first port; each node has {@link #PORTS_PER_NODE} consecutive ports
 * @param disk the parent of the nodes' data directories
 * @param sharedMemory the parent of the nodes' in-memory directories
 */
public record Cluster(
        String system, Map<String, String> options, int size, int basePort, Path disk, Path sharedMemory) {

    /** The address of the nodes and the client, except in network setups; see {@link Node#host}. */
    public static final String HOST = "127.0.0.1";

    public static final int PORTS_PER_NODE = 10;

    public List<Node> nodes() {
        return IntStream.range(0, size).mapToObj(i -> new Node(this, i)).toList();
    }

    /** The address at which the nodes reach the client. */
    public String clientHost() {
        return hasPrivateNetwork() ? PrivateNetwork.CLIENT_HOST : HOST;
    }

    boolean hasPrivateNetwork() {
        return option(PrivateNetwork.OPTION, false);
    }

    public String option(String name, String otherwise) {
        return options.getOrDefault(name, otherwise);
    }

    public int option(String name, int otherwise) {
        return Integer.parseInt(option(name, Integer.toString(otherwise)));
    }

    public boolean option(String name, boolean otherwise) {
        return Boolean.parseBoolean(option(name, Boolean.toString(otherwise)));
    }

    List<String> toArguments() {
        List<String> arguments = new ArrayList<>(List.of(
                system, Integer.toString(size), Integer.toString(basePort), disk.toString(), sharedMemory.toString()));
        new TreeMap<>(options).forEach((name, value) -> arguments.add(name + "=" + value));
        return arguments;
    }

    static Cluster fromArguments(String... arguments) {
        Map<String, String> options = new TreeMap<>();
        for (String option : Arrays.asList(arguments).subList(5, arguments.length)) {
            int equals = option.indexOf('=');
            options.put(option.substring(0, equals), option.substring(equals + 1));
        }
        return new Cluster(
                arguments[0],
                options,
                Integer.parseInt(arguments[1]),
                Integer.parseInt(arguments[2]),
                Path.of(arguments[3]),
                Path.of(arguments[4]));
    }
}
