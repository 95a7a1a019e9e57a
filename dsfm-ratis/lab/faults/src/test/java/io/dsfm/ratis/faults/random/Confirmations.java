package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.faults.random.Violation.Check;
import io.dsfm.ratis.node.NodeProbe;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import java.io.IOException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node votes for no log that lacks a committed entry which the node has confirmed, even if it has lost that entry.
 *
 * <p>Threading: any thread, with the links' lock. It must therefore wait for no node.
 */
final class Confirmations {

    private final Hosts hosts;
    private final Consumer<Violation> report;

    /** For each node, the newest committed entry that it has confirmed to have. */
    private final Map<String, EntryId> confirmed = new HashMap<>();

    /** What the receiver had confirmed when a request was sent, by the request's bytes. */
    private final IdentityHashMap<byte[], EntryId> confirmedAtRequest = new IdentityHashMap<>();

    Confirmations(Hosts hosts, Consumer<Violation> report) {
        this.hosts = hosts;
        this.report = report;
    }

    /** Few elections fall into the time in which a node lacks the entry, so this checks how it would vote meanwhile. */
    void onAppend(Message message, AppendEntriesRequestProto request) throws IOException {
        if (message.part() == Part.REQUEST) {
            EntryId had = confirmed.get(message.to());
            if (had != null && leavesToRaft(message.to(), new EntryId(had.term(), had.index() - 1))) {
                confirmedAtRequest.put(message.body(), had);
            }
            return;
        }
        EntryId unguarded = confirmedAtRequest.remove(message.body());
        if (message.answer() == null || !request.hasPreviousLog()) {
            return;
        }
        AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(message.answer());
        EntryId previous = idOf(request.getPreviousLog());
        if (reply.getResult() == AppendResult.INCONSISTENCY && reply.getNextIndex() < previous.index()) {
            checkLogEnd(message.from(), reply.getNextIndex() - 1, unguarded);
        }
        // The reply to a heartbeat does not wait for an fsync.
        if (reply.getResult() == AppendResult.SUCCESS
                && request.getEntriesCount() > 0
                && previous.index() <= request.getLeaderCommit()) {
            confirmed.merge(message.from(), previous, EntryId::newest);
        }
    }

    private boolean leavesToRaft(String node, EntryId candidateLast) {
        return hosts.node(node)
                .map(NodeProbe::new)
                .filter(probe -> probe.leavesVoteToRaft(candidateLast))
                .isPresent();
    }

    private void checkLogEnd(String node, long lastIndex, @Nullable EntryId unguarded) {
        if (unguarded != null && lastIndex < unguarded.index()) {
            report.accept(new Violation(
                    Check.VOTE,
                    "%s would vote for a log without an entry that it has confirmed and lost: entry=%s, lastIndex=%d"
                            .formatted(node, unguarded, lastIndex)));
        }
    }

    void onVote(Message message, RequestVoteRequestProto request) throws IOException {
        if (message.part() == Part.REQUEST) {
            confirmedAtRequest.put(message.body(), confirmed.get(message.to()));
            return;
        }
        EntryId had = confirmedAtRequest.remove(message.body());
        EntryId offered = idOf(request.getCandidateLastEntry());
        if (had != null && isGranted(message) && offered.compareTo(had) < 0) {
            report.accept(new Violation(
                    Check.VOTE,
                    "%s has voted for %s, whose log ends at %s, although it had confirmed the committed entry %s"
                            .formatted(message.from(), message.to(), offered, had)));
        }
    }

    static boolean isGranted(Message reply) throws IOException {
        return reply.answer() != null
                && RequestVoteReplyProto.parseFrom(reply.answer())
                        .getServerReply()
                        .getSuccess();
    }

    private static EntryId idOf(TermIndexProto entry) {
        return new EntryId(entry.getTerm(), entry.getIndex());
    }
}
