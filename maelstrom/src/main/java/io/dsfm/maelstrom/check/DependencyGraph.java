package io.dsfm.maelstrom.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jgrapht.Graph;
import org.jgrapht.alg.connectivity.KosarajuStrongConnectivityInspector;
import org.jgrapht.alg.shortestpath.BFSShortestPath;
import org.jgrapht.graph.AsSubgraph;
import org.jgrapht.graph.DefaultDirectedGraph;
import org.jspecify.annotations.Nullable;

/**
 * The dependency graph of transactions. A serial order exists if and only if the graph is acyclic.
 *
 * <p>Source: Adya: Weak Consistency, 1999; Kingsbury, Alvaro: Elle, 2020.
 */
final class DependencyGraph {

    /** Why transaction A precedes transaction B. */
    enum Reason {
        /** B overwrote A's write. */
        WRITE_WRITE("wrote before"),
        /** B read A's write. */
        WRITE_READ("was read by"),
        /** A did not observe B's write (an anti-dependency). */
        READ_WRITE("did not see the write of"),
        /** A completed before B was invoked. */
        REAL_TIME("completed before");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private record Edge(Operation before, Operation after, Reason reason, String detail) {
        @Override
        public String toString() {
            return before + " " + reason.text + (detail.isEmpty() ? "" : " (" + detail + ")");
        }
    }

    private final Graph<Operation, Edge> graph = new DefaultDirectedGraph<>(Edge.class);

    void add(Operation transaction) {
        graph.addVertex(transaction);
    }

    /** Adds an edge between known transactions. If the edge already exists, its first reason is kept. */
    void add(@Nullable Operation before, @Nullable Operation after, Reason reason, String detail) {
        boolean isPair = before != null && after != null && !before.equals(after);
        if (isPair && graph.containsVertex(before) && graph.containsVertex(after)) {
            graph.addEdge(before, after, new Edge(before, after, reason, detail));
        }
    }

    /** Adds the transitive reduction of the real-time order. */
    private void addRealTime() {
        record Event(long index, Operation operation, boolean isEnd) {}
        List<Event> events = new ArrayList<>();
        for (Operation operation : graph.vertexSet()) {
            events.add(new Event(operation.start(), operation, false));
            if (operation.end() != Operation.NEVER) {
                events.add(new Event(operation.end(), operation, true));
            }
        }
        events.sort(Comparator.comparingLong(Event::index));
        // Completed operations that no other completed operation follows in real time.
        Set<Operation> frontier = new HashSet<>();
        Map<Operation, List<Operation>> impliedBy = new HashMap<>();
        for (Event event : events) {
            if (!event.isEnd()) {
                frontier.forEach(ended -> add(ended, event.operation(), Reason.REAL_TIME, ""));
                impliedBy.put(event.operation(), List.copyOf(frontier));
            } else {
                impliedBy.getOrDefault(event.operation(), List.of()).forEach(frontier::remove);
                frontier.add(event.operation());
            }
        }
    }

    /** Adds the real-time order, and describes one short cycle per strongly connected component. */
    List<String> cycles() {
        addRealTime();
        List<String> found = new ArrayList<>();
        // JGraphT's Kosaraju implementation is iterative. A recursive algorithm would overflow the stack on a serial
        // history, which is one long path.
        for (Set<Operation> component : new KosarajuStrongConnectivityInspector<>(graph).stronglyConnectedSets()) {
            if (component.size() > 1 && found.size() < Verdict.MAX_FINDINGS) {
                found.add(describe(shortestCycle(component)));
            }
        }
        return found;
    }

    /** The shortest cycle through any of the component's first 64 members. */
    private List<Edge> shortestCycle(Set<Operation> component) {
        Graph<Operation, Edge> subgraph = new AsSubgraph<>(graph, component);
        List<Edge> shortest = new ArrayList<>();
        for (Operation start : component.stream().limit(64).toList()) {
            var paths = new BFSShortestPath<>(subgraph).getPaths(start);
            for (Edge last : subgraph.incomingEdgesOf(start)) {
                Operation end = subgraph.getEdgeSource(last);
                if (shortest.isEmpty() || paths.getWeight(end) + 1 < shortest.size()) {
                    shortest = new ArrayList<>(paths.getPath(end).getEdgeList());
                    shortest.add(last);
                }
            }
        }
        return shortest;
    }

    private static String describe(List<Edge> cycle) {
        String steps = cycle.stream().map(Edge::toString).collect(Collectors.joining(" "));
        return name(cycle) + ": " + steps + " the first transaction";
    }

    private static String name(List<Edge> cycle) {
        boolean isInTime = count(cycle, Reason.REAL_TIME) > 0;
        return isInTime ? anomaly(cycle) + "-realtime" : anomaly(cycle);
    }

    /** Classifies a cycle by its dependencies, with the names that Elle uses. */
    private static String anomaly(List<Edge> cycle) {
        long antiDependencies = count(cycle, Reason.READ_WRITE);
        if (antiDependencies > 1) {
            return "G2";
        }
        if (antiDependencies == 1) {
            return "G-single";
        }
        return count(cycle, Reason.WRITE_READ) > 0 ? "G1c" : "G0";
    }

    private static long count(List<Edge> cycle, Reason reason) {
        return cycle.stream().filter(edge -> edge.reason == reason).count();
    }
}
