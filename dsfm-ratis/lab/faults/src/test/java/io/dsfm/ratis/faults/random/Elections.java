package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Violation.Check;
import io.dsfm.ratis.node.NodeProbe;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.peer.PeerMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Checks the rules of elections on the messages between the nodes, as they are sent.
 *
 * <p>Threading: any thread, with the links' lock. It must therefore wait for no node.
 */
final class Elections {

    private record Vote(String voter, long term) {}

    /**
     * A request for a vote.
     *
     * @param released the last committed result that a client had seen by then
     * @param isLate whether the candidate is one that may campaign although it cannot execute its log
     */
    private record Candidacy(long released, boolean isLate) {}

    private final Plan plan;
    private final Hosts hosts;
    private final Results results;
    private final BiConsumer<String, Long> onElected;
    private final Consumer<Violation> report;
    private final Map<Long, String> leaders = new HashMap<>();
    private final Map<Vote, String> votes = new HashMap<>();
    private final Map<Vote, Candidacy> candidacies = new HashMap<>();
    private final Confirmations confirmations;

    Elections(Plan plan, Hosts hosts, Results results, BiConsumer<String, Long> onElected, Consumer<Violation> report) {
        this.plan = plan;
        this.hosts = hosts;
        this.results = results;
        this.onElected = onElected;
        this.report = report;
        this.confirmations = new Confirmations(hosts, report);
    }

    void onMessage(Message message) {
        try {
            if (message.type() == PeerMessage.APPEND_ENTRIES) {
                onAppend(message, AppendEntriesRequestProto.parseFrom(message.body()));
            } else if (message.type() == PeerMessage.REQUEST_VOTE) {
                onVote(message, RequestVoteRequestProto.parseFrom(message.body()));
            }
        } catch (IOException e) {
            report.accept(new Violation(Check.TEST, "cannot parse a message: " + e));
        }
    }

    private void onAppend(Message message, AppendEntriesRequestProto request) throws IOException {
        confirmations.onAppend(message, request);
        if (message.part() == Part.REQUEST) {
            onLeading(message.from(), request.getLeaderTerm());
        }
    }

    private void onLeading(String node, long term) {
        String earlier = leaders.putIfAbsent(term, node);
        if (earlier == null) {
            checkExecuted(node, term);
            onElected.accept(node, term);
        } else if (!earlier.equals(node)) {
            report.accept(new Violation(Check.VOTE, "term " + term + " has two leaders: " + earlier + ", " + node));
        }
    }

    private void checkExecuted(String node, long term) {
        Candidacy candidacy = candidacies.get(new Vote(node, term));
        if (candidacy == null || candidacy.isLate() || results.hasRevoked()) {
            return;
        }
        probe(node)
                .map(NodeProbe::executedSequence)
                .filter(executed -> executed < candidacy.released())
                .ifPresent(executed -> report.accept(new Violation(
                        Check.LEADER_BEHIND,
                        "%s leads before it has executed a released result: term=%d, executed=%d, released=%d"
                                .formatted(node, term, executed, candidacy.released()))));
    }

    private void onVote(Message message, RequestVoteRequestProto request) throws IOException {
        confirmations.onVote(message, request);
        if (request.getPreVote()) {
            return;
        }
        if (message.part() == Part.REQUEST) {
            onCandidacy(message.from(), request.getCandidateTerm());
        } else if (Confirmations.isGranted(message)) {
            onVoted(new Vote(message.from(), request.getCandidateTerm()), message.to());
        }
    }

    private void onCandidacy(String node, long term) {
        boolean isLate = plan.bugs().stream().anyMatch(Bug::isHarmful)
                || probe(node).map(NodeProbe::isStuck).orElse(true);
        candidacies.putIfAbsent(new Vote(node, term), new Candidacy(results.lastCommittedSequence(), isLate));
        onVoted(new Vote(node, term), node);
    }

    private void onVoted(Vote vote, String candidate) {
        String earlier = votes.putIfAbsent(vote, candidate);
        if (earlier != null && !earlier.equals(candidate)) {
            report.accept(new Violation(
                    Check.VOTE, "two votes in one term: " + vote + ", for " + earlier + " and " + candidate));
        }
    }

    private Optional<NodeProbe> probe(String node) {
        return hosts.node(node).map(NodeProbe::new);
    }
}
