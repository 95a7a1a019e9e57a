package io.dsfm.ratis.faults;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Peer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** The messages that matter to a protocol. An append with several entries has the kind that is listed last. */
enum Kind {
    OTHER,
    PRE_VOTE,
    VOTE,
    TIMEOUT_NOW,
    JOIN_POLL,
    JOIN_REPLY,
    FALLBACK_POLL,
    JAR_FETCH,
    /** A healthy node with a leader priority offers to lead. */
    OFFER,
    /** A follower asks the leader to fail or skip a call. */
    PROPOSAL,
    /** The leader asks a voter how far it has come with that call. */
    QUESTION,
    ANSWER,
    /** A node passes on the failures that it has recorded. */
    SKIP_NOTICE,
    /** Under the majority policy, a follower reports the digest of its outputs. */
    COMPUTED,
    /** A follower tells the leader that an instance dissents. */
    DISSENT,
    /** The leader polls a node about a dispute. */
    COUNT,
    /** The answer to that poll. */
    STANCE,
    SNAPSHOT_CHUNK,
    SNAPSHOT_END,
    OPEN_SESSION,
    SESSION_OPENED,
    SUBMIT,
    RESULT,
    /** The query with which a courier introduces its group. */
    INTRODUCTION,
    INTRODUCTION_ANSWER,
    /** A courier's first input to another group. */
    GREETING,
    /** The receipt with which the other group accepts a greeting. */
    GREETING_RECEIPT,
    CALL,
    CALL_RECEIPT,
    /** The greeting that lets the other group discard its kept replies. */
    SETTLEMENT,
    /** An entry with nothing but a checkpoint. */
    CHECKPOINT,
    INPUTS,
    HALT,
    /** A decision that ends a halt, fails a call or skips an input. */
    DECISION,
    SESSION_ENTRY,
    ACTIVATION,
    /** A configuration that is not joint: the end of a change, or a leader's first entry. */
    CONFIGURATION,
    JOINT,
    /** The command that makes a call. */
    SEND_ENTRY,
    FOUND_ENTRY,
    GREETING_ENTRY,
    /** The reply that records the other group's history id. */
    HISTORY_ENTRY,
    CALL_ENTRY,
    REPLY_ENTRY,
    SETTLEMENT_ENTRY;

    boolean hasEntries() {
        return compareTo(CHECKPOINT) >= 0;
    }

    boolean isReply() {
        return this == ANSWER || this == STANCE;
    }

    static Kind of(Message message) {
        try {
            if (message.type() == null) {
                return message.part() == Part.REQUEST ? ofClient(message.body()) : ofNode(message.body());
            }
            return message.part() == Part.REPLY ? ofReply(message) : ofPeer(message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<LogEntryProto> entriesOf(Message append) {
        try {
            return AppendEntriesRequestProto.parseFrom(append.body()).getEntriesList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Kind ofReply(Message message) {
        Kind request = message.type() == PeerMessage.PROGRESS ? ofRequest(message.body()) : OTHER;
        return switch (request) {
            case COUNT -> STANCE;
            case QUESTION -> ANSWER;
            default -> OTHER;
        };
    }

    private static Kind ofClient(byte[] frame) throws IOException {
        return switch (ClientFrame.parseFrom(frame).getKindCase()) {
            case OPEN_SESSION -> OPEN_SESSION;
            case SUBMIT -> SUBMIT;
            default -> OTHER;
        };
    }

    private static Kind ofNode(byte[] frame) throws IOException {
        return switch (NodeFrame.parseFrom(frame).getKindCase()) {
            case SESSION_OPENED -> SESSION_OPENED;
            case OUTCOMES -> RESULT;
            default -> OTHER;
        };
    }

    private static Kind ofPeer(Message message) throws IOException {
        byte[] body = message.body();
        return switch (message.type()) {
            case REQUEST_VOTE -> RequestVoteRequestProto.parseFrom(body).getPreVote() ? PRE_VOTE : VOTE;
            case START_LEADER_ELECTION -> TIMEOUT_NOW;
            case APPEND_ENTRIES ->
                entriesOf(message).stream()
                        .map(Kind::ofEntry)
                        .max(Comparator.naturalOrder())
                        .orElse(OTHER);
            case INSTALL_SNAPSHOT ->
                InstallSnapshotRequestProto.parseFrom(body).getSnapshotChunk().getDone()
                        ? SNAPSHOT_END
                        : SNAPSHOT_CHUNK;
            case PROGRESS -> message.part() == Part.ONE_WAY ? ofProgress(body) : ofRequest(body);
            case READ_INDEX -> OTHER;
        };
    }

    private static Kind ofRequest(byte[] body) {
        Peer.Request request = PeerCodec.parse(Peer.Request.parser(), body);
        return switch (request.getKindCase()) {
            case DISSENT -> DISSENT;
            case DISPUTE_POLL -> COUNT;
            case JAR_READ -> JAR_FETCH;
            case CALL_POLL -> QUESTION;
            case CALL_PROPOSAL -> PROPOSAL;
            case POISON -> SKIP_NOTICE;
            case LEADER_OFFER -> request.getLeaderOffer().hasHealthyNanos() ? OFFER : OTHER;
            case FALLBACK_POLL -> FALLBACK_POLL;
            default -> OTHER;
        };
    }

    private static Kind ofProgress(byte[] body) {
        return switch (PeerCodec.parse(Peer.Notice.parser(), body).getKindCase()) {
            case COMPUTED -> COMPUTED;
            case JOIN_POLL -> JOIN_POLL;
            case JOIN_REPLY -> JOIN_REPLY;
            default -> OTHER;
        };
    }

    private static Kind ofEntry(LogEntryProto entry) {
        if (entry.hasConfigurationEntry()) {
            return entry.getConfigurationEntry().getOldPeersCount() > 0 ? JOINT : CONFIGURATION;
        }
        byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        List<Input> inputs =
                InputBatchCodec.decode(entry.getTerm(), entry.getIndex(), bytes).inputs();
        Input.Decision decision = InputBatchCodec.decision(bytes);
        if (decision != null) {
            return decision.kind() == DecisionKind.HALT ? HALT : DECISION;
        }
        if (inputs.size() == 1 && inputs.get(0) instanceof Input.Checkpoint) {
            return CHECKPOINT;
        }
        if (inputs.stream().anyMatch(Input.Activate.class::isInstance)) {
            return ACTIVATION;
        }
        if (inputs.stream().anyMatch(Input.OpenSession.class::isInstance)) {
            return SESSION_ENTRY;
        }
        return inputs.stream().anyMatch(Input.Submit.class::isInstance) ? INPUTS : OTHER;
    }
}
