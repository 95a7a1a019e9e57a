package io.dsfm.maelstrom.harness.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Which nodes are members of the group, and which of them vote. While the voters change, a quorum needs a majority of both
 * the old and the new voters.
 *
 * <p>Threading: one thread.
 */
final class Roster {

    private final List<String> members;
    private List<String> voters;
    private List<String> nextVoters;

    Roster(List<String> nodes) {
        members = new ArrayList<>(nodes);
        voters = List.copyOf(nodes);
        nextVoters = voters;
    }

    /** The voters and learners, except a node that is being removed. */
    List<String> members() {
        return List.copyOf(members);
    }

    /** The voters before any change in progress. */
    List<String> voters() {
        return voters;
    }

    /** How many voters may fail without loss of quorum. */
    int tolerance() {
        return (Math.min(voters.size(), nextVoters.size()) - 1) / 2;
    }

    void begin(MemberFaults.Action action, String node) {
        switch (action) {
            case ADD -> members.add(node);
            case PROMOTE ->
                nextVoters = Stream.concat(voters.stream(), Stream.of(node)).toList();
            case REMOVE -> {
                members.remove(node);
                nextVoters =
                        voters.stream().filter(voter -> !voter.equals(node)).toList();
            }
        }
    }

    /** Ends the change in progress. */
    void commit() {
        voters = nextVoters;
    }

    /** Whether a link between two nodes of the group matches. A voter counts until its removal has committed. */
    boolean hasLink(BiPredicate<String, String> matches) {
        List<String> nodes =
                Stream.concat(members.stream(), voters.stream()).distinct().toList();
        return nodes.stream()
                .anyMatch(one -> nodes.stream().anyMatch(other -> !one.equals(other) && matches.test(one, other)));
    }

    /** Whether some voter reaches a quorum. {@code reaches} must be true for a running node and itself. */
    boolean hasQuorum(BiPredicate<String, String> reaches) {
        return voters.stream()
                .filter(nextVoters::contains)
                .anyMatch(leader ->
                        reachesMajority(leader, voters, reaches) && reachesMajority(leader, nextVoters, reaches));
    }

    private static boolean reachesMajority(String leader, List<String> nodes, BiPredicate<String, String> reaches) {
        long reached = nodes.stream().filter(node -> reaches.test(leader, node)).count();
        return 2 * reached > nodes.size();
    }
}
