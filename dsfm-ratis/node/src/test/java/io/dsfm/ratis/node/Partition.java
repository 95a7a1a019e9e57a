package io.dsfm.ratis.node;

import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.peer.PeerReceiver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * Cuts nodes off from each other: what passes between a node that is cut off and another is lost, both ways. It wraps the
 * real network of a {@link TestGroup}, and carries no messages itself. For a network without sockets, use
 * {@code MemoryNetwork}.
 */
final class Partition {
    /** The failure with which a {@link RequestFilter} makes a node answer as if it did not know the request. */
    static final String UNSUPPORTED = "unsupported";

    private final Set<String> cutOff = ConcurrentHashMap.newKeySet();
    private final Map<String, String> lacking = new ConcurrentHashMap<>();
    private final Map<String, PeerNetwork> networks = new ConcurrentHashMap<>();
    private final Set<String> awaitingEntries = ConcurrentHashMap.newKeySet();
    private final Map<String, PeerMessage> injected = new ConcurrentHashMap<>();
    private final Map<String, Around> surrounded = new ConcurrentHashMap<>();
    private final Set<String> unsure = ConcurrentHashMap.newKeySet();
    private final Set<String> earlier = ConcurrentHashMap.newKeySet();
    /** The nodes that declare the first version of idempotency keys. */
    final Set<String> withHeapKeys = ConcurrentHashMap.newKeySet();

    /** The nodes that declare the last feature level whose log has only the hashes of keys. */
    final Set<String> withoutKeyText = ConcurrentHashMap.newKeySet();

    /** The nodes that declare the feature level of version 1.0. They are cut off from a node that requires more. */
    final Set<String> withoutAudiences = ConcurrentHashMap.newKeySet();

    private final Map<String, Introduction> introductions = new ConcurrentHashMap<>();
    private final AtomicBoolean losesAnswer = new AtomicBoolean();
    private final List<InstallSnapshotResult> installed = new CopyOnWriteArrayList<>();
    private final Set<String> dead = ConcurrentHashMap.newKeySet();
    private volatile byte[] lastChunk = {};
    private volatile Predicate<String> refusesPreVotes = node -> false;
    private volatile RequestFilter requestFilter = (from, to, message, body) -> null;

    /** What a test does around an append of entries, on the network's thread. */
    interface Around {
        CompletableFuture<byte[]> run(Supplier<CompletableFuture<byte[]>> append);
    }

    /** Sees each request as it is sent, and returns why it fails, or null to let it pass. */
    interface RequestFilter {
        @Nullable
        String failure(String from, String to, PeerMessage message, byte[] body);
    }

    void failRequests(RequestFilter filter) {
        requestFilter = filter;
    }

    void surroundAppends(String node, Around around) {
        surrounded.put(node, around);
    }

    /** Ends {@link #surroundAppends} on all nodes. */
    void clearSurroundings() {
        surrounded.clear();
    }

    /** No entries of this leader reach the node, though all else does. */
    void withhold(String leader, String node) {
        lacking.put(node, leader);
    }

    /** Ends {@link #withhold} on all nodes. */
    void stopWithholding() {
        lacking.clear();
    }

    /** As if the node's process had been killed: its links are reset, and nothing listens at its address. */
    void die(String node) {
        dead.add(node);
        networks.get(node).close();
    }

    boolean isReachable(String node) {
        return !cutOff.contains(node) && !dead.contains(node);
    }

    /** A node for which this holds answers no pre-vote, so it helps no node whose election timeout has expired. */
    void refusePreVotesAt(Predicate<String> condition) {
        refusesPreVotes = condition;
    }

    private static boolean isPreVote(byte[] request) {
        try {
            return RequestVoteRequestProto.parseFrom(request).getPreVote();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean hasEntries(byte[] append) {
        try {
            return AppendEntriesRequestProto.parseFrom(append).getEntriesCount() > 0;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    void isolate(String node) {
        cutOff.add(node);
    }

    /** This node is cut off as soon as it takes the first entries of the log. */
    void isolateWithFirstEntries(String node) {
        awaitingEntries.add(node);
    }

    /** A leader that knows the node may begin where its log ended in an earlier life, which is refused. */
    private static boolean hasFirstEntries(byte[] append) {
        try {
            AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(append);
            return request.getEntriesCount() > 0 && !request.hasPreviousLog();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isTaken(byte[] reply) {
        try {
            return AppendEntriesReplyProto.parseFrom(reply).getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** No leader says to this node that it is a member, until {@link #welcome}: it only gets entries as one that may become one. */
    void leaveUnsure(String node) {
        unsure.add(node);
    }

    void welcome(String node) {
        unsure.remove(node);
    }

    private static byte[] asToNewNode(byte[] append) {
        try {
            return AppendEntriesRequestProto.parseFrom(append).toBuilder()
                    .setInitializing(true)
                    .build()
                    .toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Sending such a message fails at this node from now on as if a class of the program were missing. */
    void plantError(String node, PeerMessage message) {
        injected.put(node, message);
    }

    /** The answer to the next last piece of a snapshot is lost with its link. */
    void loseAnswerToSnapshot() {
        losesAnswer.set(true);
    }

    boolean hasLostAnswerToSnapshot() {
        return !losesAnswer.get();
    }

    private CompletableFuture<byte[]> perhapsLost(PeerMessage message, byte[] body, CompletableFuture<byte[]> answer) {
        return message == PeerMessage.INSTALL_SNAPSHOT && isLast(body)
                ? answer.thenCompose(reply -> {
                    if (losesAnswer.compareAndSet(true, false)) {
                        return CompletableFuture.failedFuture(PeerException.linkLost("the link is lost"));
                    }
                    installed.add(result(reply));
                    return CompletableFuture.completedFuture(reply);
                })
                : answer;
    }

    /** What was answered to the last pieces of snapshots, but for answers that were lost. */
    List<InstallSnapshotResult> installed() {
        return installed;
    }

    InstallSnapshotRequestProto lastChunk() throws InvalidProtocolBufferException {
        return InstallSnapshotRequestProto.parseFrom(lastChunk);
    }

    /** Delivers the last snapshot chunk again, as the start of another transfer. */
    InstallSnapshotResult resendLastChunk(String transferId) throws InvalidProtocolBufferException {
        InstallSnapshotRequestProto.Builder chunk = lastChunk().toBuilder();
        chunk.getSnapshotChunkBuilder().setRequestId(transferId).setRequestIndex(0);
        String to = chunk.getServerRequest().getReplyId().toStringUtf8();
        return result(networks.get(chunk.getServerRequest().getRequestorId().toStringUtf8())
                .ask(to, PeerMessage.INSTALL_SNAPSHOT, chunk.build().toByteArray())
                .join());
    }

    private static InstallSnapshotResult result(byte[] reply) {
        try {
            return InstallSnapshotReplyProto.parseFrom(reply).getResult();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isLast(byte[] piece) {
        try {
            return InstallSnapshotRequestProto.parseFrom(piece)
                    .getSnapshotChunk()
                    .getDone();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private void throwInjected(String node, PeerMessage message) {
        if (injected.get(node) == message) {
            throw new NoClassDefFoundError("injected");
        }
    }

    /** This node says hello as one of a version that does not know changes of members. It is never elected, since it does know them. */
    void makeEarlier(String node) {
        earlier.add(node);
    }

    void heal(String node) {
        cutOff.remove(node);
    }

    void heal() {
        cutOff.clear();
    }

    private boolean separates(String one, String other) {
        return cutOff.contains(one) || cutOff.contains(other) || refuses(one, other) || refuses(other, one);
    }

    private boolean refuses(String node, String peer) {
        return withoutAudiences.contains(peer)
                && !FeatureLevel.CALLS.isAtLeast(requirementOf(node).level());
    }

    private boolean posesAsEarlier(String node) {
        return earlier.contains(node)
                || withoutAudiences.contains(node)
                || withoutKeyText.contains(node)
                || withHeapKeys.contains(node);
    }

    FeatureRequirement requirementOf(String node) {
        return introductions
                .getOrDefault(node, Introduction.UNKNOWN)
                .requirement()
                .get();
    }

    /** The network of {@code self}, as far as it is not cut off. */
    PeerNetwork around(String self, PeerNetwork network) {
        networks.put(self, network);
        dead.remove(self);
        return new PeerNetwork() {
            @Override
            public void introduce(Introduction node) {
                introductions.put(self, node);
                network.introduce(node);
            }

            @Override
            public Optional<FeatureLevel> featureLevel(String node) {
                if (earlier.contains(node)) {
                    return Optional.of(FeatureLevel.LEGACY);
                }
                if (withoutAudiences.contains(node)) {
                    return network.featureLevel(node).map(level -> FeatureLevel.CALLS);
                }
                if (withoutKeyText.contains(node)) {
                    return network.featureLevel(node).map(level -> FeatureLevel.LIMIT_VOTES);
                }
                if (withHeapKeys.contains(node)) {
                    return network.featureLevel(node).map(level -> FeatureLevel.KEYS);
                }
                // A node that poses as an earlier version must not start to use the latest feature level when it leads.
                return network.featureLevel(node).map(level -> posesAsEarlier(self) ? FeatureLevel.DISPUTES : level);
            }

            @Override
            public String refusal(String node) {
                return network.refusal(node);
            }

            @Override
            public void start(PeerReceiver receiver) throws IOException {
                network.start(receiver(self, receiver));
            }

            @Override
            public CompletableFuture<byte[]> ask(String node, PeerMessage message, byte[] body) {
                throwInjected(self, message);
                if (message == PeerMessage.REQUEST_VOTE && earlier.contains(self)) {
                    return CompletableFuture.failedFuture(new PeerException("not to lead: node=" + self));
                }
                String failure = requestFilter.failure(self, node, message, body);
                if (UNSUPPORTED.equals(failure)) {
                    return CompletableFuture.completedFuture(PeerRequests.UNSUPPORTED.toByteArray());
                }
                if (failure != null) {
                    return CompletableFuture.failedFuture(new PeerException(failure));
                }
                if (message == PeerMessage.INSTALL_SNAPSHOT) {
                    lastChunk = body;
                }
                return separates(self, node)
                        ? CompletableFuture.failedFuture(new PeerException("cut off: node=" + node))
                        : perhapsLost(message, body, network.ask(node, message, body));
            }

            @Override
            public void tell(String node, PeerMessage message, byte[] body) {
                throwInjected(self, message);
                if (!separates(self, node)) {
                    network.tell(node, message, body);
                }
            }

            @Override
            public void tellBack(String node, PeerMessage message, byte[] body) {
                throwInjected(self, message);
                if (!separates(self, node)) {
                    network.tellBack(node, message, body);
                }
            }

            @Override
            public void replyTogether(String node, Runnable replies) {
                network.replyTogether(node, replies);
            }

            @Override
            public Optional<ScheduledExecutorService> eventLoop(String node) {
                return network.eventLoop(node);
            }

            @Override
            public void onMembers(Map<String, List<InetSocketAddress>> others) {
                network.onMembers(others);
            }

            @Override
            public Optional<InetSocketAddress> reachedAt(String node) {
                return network.reachedAt(node);
            }

            @Override
            public boolean isConnected(String node) {
                return network.isConnected(node);
            }

            @Override
            public InetSocketAddress address() {
                return network.address();
            }

            @Override
            public void close() {
                network.close();
            }
        };
    }

    private PeerReceiver receiver(String self, PeerReceiver receiver) {
        return new PeerReceiver() {
            @Override
            public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body) {
                if (separates(self, from)) {
                    return CompletableFuture.failedFuture(new PeerException("cut off: node=" + from));
                }
                if (message == PeerMessage.REQUEST_VOTE && isPreVote(body) && refusesPreVotes.test(self)) {
                    return CompletableFuture.failedFuture(new PeerException("has a leader: node=" + self));
                }
                if (message == PeerMessage.APPEND_ENTRIES && from.equals(lacking.get(self)) && hasEntries(body)) {
                    return CompletableFuture.failedFuture(new PeerException("withheld: node=" + self));
                }
                boolean isUnsure = message == PeerMessage.APPEND_ENTRIES && unsure.contains(self);
                byte[] passed = isUnsure ? asToNewNode(body) : body;
                if (message == PeerMessage.APPEND_ENTRIES && awaitingEntries.contains(self) && hasFirstEntries(body)) {
                    awaitingEntries.remove(self);
                    isolate(self);
                    return receiver.onAsk(from, message, passed).whenComplete((reply, failure) -> {
                        if (failure != null || !isTaken(reply)) { // it would stay cut off without them
                            awaitingEntries.add(self);
                            heal(self);
                        }
                    });
                }
                Around around = surrounded.get(self);
                return around != null && message == PeerMessage.APPEND_ENTRIES && hasEntries(body)
                        ? around.run(() -> receiver.onAsk(from, message, passed))
                        : receiver.onAsk(from, message, passed);
            }

            @Override
            public void onTell(String from, PeerMessage message, byte[] body) {
                if (!separates(self, from)) {
                    receiver.onTell(from, message, body);
                }
            }

            @Override
            public void onData(String node) {
                if (!separates(self, node)) {
                    receiver.onData(node);
                }
            }

            @Override
            public void onGone(String node) {
                receiver.onGone(node);
            }

            @Override
            public void onLinkUp(String node) {
                receiver.onLinkUp(node);
            }

            @Override
            public void onLinkDown(String node) {
                receiver.onLinkDown(node);
            }
        };
    }
}
