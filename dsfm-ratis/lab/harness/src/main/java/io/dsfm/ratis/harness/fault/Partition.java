package io.dsfm.ratis.harness.fault;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A network partition, as a set of directed links that drop all messages.
 *
 * @param description the shape and its nodes, for reports
 */
public record Partition(String description, Set<Link> cut) {

    public static final Partition NONE = new Partition("none", Set.of());

    public record Link(String source, String destination) {}

    public enum Shape {
        /** A minority cut off from the majority. */
        HALVES,
        /** Each node can reach a majority, but no two nodes reach the same one. */
        MAJORITY_RING,
        /** One node cut off from all others. */
        ISOLATED,
        /** Two halves, and one node that can reach both. */
        BRIDGE,
        /** A minority that can receive but not send. */
        ONE_WAY
    }

    public Partition {
        cut = Collections.unmodifiableSet(new LinkedHashSet<>(cut));
    }

    public boolean cuts(String source, String destination) {
        return !cut.isEmpty() && cut.contains(new Link(source, destination));
    }

    public static Partition of(Shape shape, List<String> nodes, Random random) {
        List<String> order = new ArrayList<>(nodes);
        Collections.shuffle(order, random);
        int size = order.size();
        int minority = (size - 1) / 2;
        return switch (shape) {
            case HALVES -> severed("halves", order.subList(0, minority), order.subList(minority, size));
            case ISOLATED -> severed("isolated", order.subList(0, 1), order.subList(1, size));
            case BRIDGE ->
                severed("bridge " + order.get(0), order.subList(1, 1 + minority), order.subList(1 + minority, size));
            case ONE_WAY -> {
                List<String> muted = order.subList(0, Math.max(1, minority));
                List<String> others = order.subList(muted.size(), size);
                Set<Link> cut = new LinkedHashSet<>();
                cut(cut, muted, others);
                yield new Partition("one-way " + muted + " -/-> " + others, cut);
            }
            case MAJORITY_RING -> majorityRing(order);
        };
    }

    /** Cuts some of the nodes off from the others. */
    public static Partition around(List<String> some, List<String> nodes) {
        return severed(
                "isolated",
                some,
                nodes.stream().filter(node -> !some.contains(node)).toList());
    }

    /** The shapes that cut at least one link: all for three or more nodes, some for two, and none for one. */
    public static List<Shape> shapes(List<String> nodes) {
        return Arrays.stream(Shape.values())
                .filter(shape -> !of(shape, nodes, new Random(0)).cut().isEmpty())
                .toList();
    }

    private static Partition severed(String name, List<String> some, List<String> others) {
        Set<Link> cut = new LinkedHashSet<>();
        cut(cut, some, others);
        cut(cut, others, some);
        return new Partition(name + " " + some + " | " + others, cut);
    }

    private static void cut(Set<Link> cut, List<String> sources, List<String> destinations) {
        for (String source : sources) {
            for (String destination : destinations) {
                cut.add(new Link(source, destination));
            }
        }
    }

    /** Arranges the nodes in a ring, and connects each to just enough neighbours to form a majority. */
    private static Partition majorityRing(List<String> ring) {
        int size = ring.size();
        // Links are symmetric, so if the majority is an even number, each node reaches one node more than it needs.
        int reach = (size / 2 + 1) / 2;
        Set<Link> cut = new LinkedHashSet<>();
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                int apart = Math.abs(from - to);
                // A ring of three would be fully connected, so it is left open.
                int distance = size == 3 ? apart : Math.min(apart, size - apart);
                if (distance > reach) {
                    cut.add(new Link(ring.get(from), ring.get(to)));
                }
            }
        }
        return new Partition("majority-ring " + ring, cut);
    }
}
