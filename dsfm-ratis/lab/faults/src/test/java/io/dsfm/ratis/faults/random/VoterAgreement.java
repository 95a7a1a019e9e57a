package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Violation.Check;
import io.dsfm.ratis.node.NodeProbe;
import io.dsfm.ratis.node.NodeProbe.Voters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks that all nodes count the same voters at a committed index. No plan returns to earlier voters, so voters that were seen at
 * two indices are also those in between.
 *
 * <p>Threading: any thread.
 */
final class VoterAgreement {

    private record Range(long firstIndex, long lastIndex) {

        Range including(Range other) {
            return new Range(Math.min(firstIndex, other.firstIndex), Math.max(lastIndex, other.lastIndex));
        }

        boolean overlaps(Range other) {
            return firstIndex <= other.lastIndex && other.firstIndex <= lastIndex;
        }
    }

    private final Hosts hosts;
    private final Consumer<Violation> report;
    private final Map<List<String>, Range> seen = new HashMap<>();

    VoterAgreement(Hosts hosts, Consumer<Violation> report) {
        this.hosts = hosts;
        this.report = report;
    }

    void sample() {
        for (String node : hosts.running()) {
            hosts.node(node).map(NodeProbe::new).flatMap(NodeProbe::voters).ifPresent(voters -> add(node, voters));
        }
    }

    private synchronized void add(String node, Voters voters) {
        Range own = seen.merge(voters.nodes(), new Range(voters.index(), voters.index()), Range::including);
        seen.forEach((others, range) -> {
            if (!others.equals(voters.nodes()) && range.overlaps(own)) {
                report.accept(new Violation(
                        Check.VOTERS,
                        "the nodes count different voters: " + node + " has " + voters + ", seen=" + seen));
            }
        });
    }
}
