package io.dsfm.demo;

import static io.dsfm.ratis.bench.OptionCheck.require;
import static io.dsfm.ratis.bench.OptionCheck.requireRange;

import io.dsfm.demo.fault.FaultKind;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.harness.report.Numbers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of {@code dsfm demo}. {@link DemoCommand} documents each option and its range.
 *
 * @param orders null for the whole flow file, or for the default number
 * @param rate orders per second; 0 for unlimited
 * @param flow a LOBSTER message file, or null for a generated flow
 * @param resting the number of orders that a generated flow places first and keeps in the books; null to start with
 *     empty books
 * @param variants for each node, the variants that it runs
 */
record DemoOptions(
        @Nullable Long orders,
        double rate,
        @Nullable Path flow,
        long seed,
        @Nullable Integer resting,
        List<List<String>> variants,
        int heapMegabytes,
        int clients,
        int clientKills,
        int kills,
        FaultKind fault,
        int ratisKills,
        Release release) {

    static final long DEFAULT_ORDERS = 50_000;

    private static final long MAX_ORDERS = 10_000_000;
    private static final int MAX_RESTING = 1_000_000;
    private static final int MIN_HEAP_MEGABYTES = 128;
    private static final int MAX_HEAP_MEGABYTES = 65_536;
    private static final int MAX_RATE = 1_000_000;
    private static final int MAX_CLIENTS = 1_024;
    private static final int MAX_KILLS = 1_000;
    private static final int RATIS_KILLS = 10;
    private static final int MIN_NODES_TO_KILL = 3;
    private static final int MAX_NODES = 9;

    /** The variants of the nodes, repeated if there are more than three. */
    private static final List<List<String>> DEFAULT_VARIANTS =
            List.of(List.of("tree", "ladder"), List.of("ladder"), List.of("tree"));

    DemoOptions {
        variants = variants.stream().map(List::copyOf).toList();
        requireRange("--orders", count(orders), 1, MAX_ORDERS);
        require(
                rate >= 0 && rate <= MAX_RATE,
                "--rate",
                rate == Math.rint(rate) ? Numbers.plain(rate) : Double.toString(rate),
                "0 (unlimited) to 1000000");
        require(
                resting == null || flow == null && resting >= 1 && resting <= MAX_RESTING,
                "--resting",
                resting,
                flow == null ? "1 to 1000000" : "none with --flow, because the file determines the book");
        require(
                heapMegabytes >= MIN_HEAP_MEGABYTES && heapMegabytes <= MAX_HEAP_MEGABYTES,
                "--heap",
                heapMegabytes,
                "128 to 65536 (megabytes)");
        require(
                resting == null || resting <= count(orders),
                "--resting",
                resting,
                "no more than --orders=" + count(orders) + ", which includes the resting orders");
        requireRange("--clients", clients, 1, MAX_CLIENTS);
        requireRange("--client-kills", clientKills, 0, MAX_KILLS);
        requireRange("--kills", kills, 0, MAX_KILLS);
        requireRange("--ratis-kills", ratisKills, 0, MAX_KILLS);
        require(
                ratisKills == 0 || variants.size() >= MIN_NODES_TO_KILL,
                "--ratis-kills",
                ratisKills,
                "0 with fewer than 3 nodes");
        require(
                kills == 0 || variants.size() >= MIN_NODES_TO_KILL,
                "--kills",
                kills,
                "0 with " + Numbers.count(variants.size(), "node")
                        + ", because a group of fewer than 3 loses quorum when one node fails");
    }

    /**
     * Assigns variants to nodes.
     *
     * @param given one element per node, such as {@code tree+ladder}, repeated if there are more nodes; empty for the
     *     default
     * @param known the variants on the class path
     */
    static List<List<String>> variants(int nodes, List<String> given, Set<String> known) {
        requireRange("--nodes", nodes, 1, MAX_NODES);
        require(
                given.size() <= nodes,
                "--variants",
                String.join(",", given),
                "no more than one element for each of " + nodes + " nodes");
        List<List<String>> elements = new ArrayList<>();
        for (String element : given) {
            List<String> variants = List.of(element.split("\\+", -1));
            require(
                    known.containsAll(variants),
                    "--variants",
                    element,
                    "for each node, one or more of " + String.join(", ", known) + ", joined by '+'");
            elements.add(variants);
        }
        List<List<String>> source = elements.isEmpty() ? DEFAULT_VARIANTS : elements;
        List<List<String>> all = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            all.add(source.get(i % source.size()));
        }
        return all;
    }

    /** The number of orders in a generated flow. */
    long count() {
        return count(orders);
    }

    private static long count(@Nullable Long orders) {
        return orders == null ? DEFAULT_ORDERS : orders;
    }

    /** One kill, if the group can survive it. */
    static int defaultKills(int nodes) {
        return nodes >= MIN_NODES_TO_KILL ? 1 : 0;
    }

    /** Plain Ratis is measured only if there are several kills, because a single failover is a poor sample. */
    static int defaultRatisKills(int kills, FaultKind fault) {
        return kills > 1 && fault == FaultKind.KILL ? Math.min(kills, RATIS_KILLS) : 0;
    }
}
