package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import java.util.List;

/**
 * The DSFM group to measure, and the shape of its load.
 *
 * @param application the application's name; its variants must be on the class path
 * @param payloadBytes the input length shown in reports, or {@link #OWN_SIZES}; the input flows must match it
 * @param variants the instances of each of 1 to 9 nodes, by variant name, optionally followed by {@link #PROCESS_SUFFIX};
 *     the corresponding plain Ratis server runs the first
 * @param release the release level, at which latency is measured
 * @param clients the number of clients that share the load, each with its own connection and session; 1 to
 *     {@link #CLIENTS_MAX}
 * @param entries the batching limits
 */
public record Subject(
        String application,
        int payloadBytes,
        List<List<String>> variants,
        NodeConfig.Release release,
        int clients,
        EntryBounds entries) {

    /** The value of {@code payloadBytes} when the application determines the length of its inputs. */
    public static final int OWN_SIZES = 0;
    /** The minimum fixed input length in bytes. */
    public static final int PAYLOAD_MIN = 64;
    /** The maximum fixed input length in bytes. */
    public static final int PAYLOAD_MAX = 16_384;
    /** The suffix of a variant name that selects an out-of-process instance. */
    public static final String PROCESS_SUFFIX = "@process";

    public static final int CLIENTS_MAX = 1_000;

    private static final int NODES_MAX = 9;

    public Subject {
        variants = variants.stream().map(List::copyOf).toList();
        OptionCheck.require(
                payloadBytes == OWN_SIZES || payloadBytes >= PAYLOAD_MIN && payloadBytes <= PAYLOAD_MAX,
                "payload",
                payloadBytes,
                PAYLOAD_MIN + " to " + PAYLOAD_MAX + " bytes");
        OptionCheck.requireRange("nodes", variants.size(), 1, NODES_MAX);
        OptionCheck.require(
                variants.stream().noneMatch(List::isEmpty), "variants", variants, "one or more for each node");
        OptionCheck.requireRange("clients", clients, 1, CLIENTS_MAX);
    }

    public Subject(
            String application,
            int payloadBytes,
            List<List<String>> variants,
            NodeConfig.Release release,
            int clients) {
        this(application, payloadBytes, variants, release, clients, EntryBounds.DEFAULT);
    }

    public int nodes() {
        return variants.size();
    }

    /** The number of instances on the first node. */
    public int instances() {
        return variants.get(0).size();
    }

    /** The number of out-of-process instances on the first node. */
    public int processes() {
        return (int) variants.get(0).stream()
                .filter(instance -> instance.endsWith(PROCESS_SUFFIX))
                .count();
    }

    public static String variantOf(String instance) {
        return instance.endsWith(PROCESS_SUFFIX)
                ? instance.substring(0, instance.length() - PROCESS_SUFFIX.length())
                : instance;
    }

    /** The variant names of each node, without suffixes. */
    List<List<String>> variantNames() {
        return variants.stream()
                .map(node -> node.stream().map(Subject::variantOf).toList())
                .toList();
    }

    /** A node's instance profiles. Out-of-process instances get the given options. */
    List<InstanceProfile> profiles(int node, ProcessOptions process) {
        return variants.get(node).stream()
                .map(instance -> instance.endsWith(PROCESS_SUFFIX)
                        ? InstanceProfile.of(variantOf(instance))
                                .named(PROCESS_SUFFIX.substring(1))
                                .in(process)
                        : InstanceProfile.of(instance))
                .toList();
    }

    public Subject withPayloadBytes(int bytes) {
        return new Subject(application, bytes, variants, release, clients, entries);
    }

    public Subject withVariants(List<List<String>> others) {
        return new Subject(application, payloadBytes, others, release, clients, entries);
    }

    public Subject withClients(int number) {
        return new Subject(application, payloadBytes, variants, release, number, entries);
    }

    public Subject with(NodeConfig.Release level) {
        return new Subject(application, payloadBytes, variants, level, clients, entries);
    }

    public Subject with(EntryBounds bounds) {
        return new Subject(application, payloadBytes, variants, release, clients, bounds);
    }
}
