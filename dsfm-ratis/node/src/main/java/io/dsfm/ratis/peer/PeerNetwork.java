package io.dsfm.ratis.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Carries messages between the nodes of a group. Messages may be delayed, lost, duplicated or reordered. Preserving the
 * order between two nodes is optional, but makes replication faster.
 *
 * <p>Threading: any thread. Only {@link #start} and {@link #close} may block.
 */
public interface PeerNetwork extends AutoCloseable {

    /** The random secret that this node tells only its peers, to prove itself on their client ports; empty for none. */
    default String secret() {
        return "";
    }

    /** Whether this is the {@link #secret} of this node, or one from a peer's last handshake. */
    default boolean isSecret(String text) {
        return false;
    }

    /** Sets what this node declares in the handshake, if the network has one. Called before {@link #start}. */
    default void introduce(Introduction node) {}

    /** The feature level in the node's last accepted handshake; empty if there has been none since this node started. */
    default Optional<FeatureLevel> featureLevel(String node) {
        return Optional.of(FeatureLevel.LATEST);
    }

    /**
     * Whether the nodes that were running and calling this node when it started have had their handshakes processed. A node
     * must not bootstrap a group before that, because its configuration may omit them.
     */
    default boolean hasHeardCallers() {
        return true;
    }

    /** The addresses that the node declared in its last handshake. */
    default ClientAddresses clientAddresses(String node) {
        return ClientAddresses.UNKNOWN;
    }

    /** Why the node rejected this node's handshake; empty if it accepted it or is unreachable. */
    default String refusal(String node) {
        return "";
    }

    /** Why this node refuses the node's feature level, and what to do about it; empty if it does not. */
    default String featureRefusal(String node) {
        return "";
    }

    /**
     * Starts listening and connecting.
     *
     * @throws IOException on failure; a {@link java.net.BindException} among the causes means that the address is in
     *     use
     */
    void start(PeerReceiver receiver) throws IOException;

    /**
     * Sends a request.
     *
     * @param body must not be modified afterwards
     * @return the reply. Fails with an {@link IOException} on a timeout, a lost link or an error at the other node.
     *     Completed on a network thread, so callbacks must not block
     */
    CompletableFuture<byte[]> ask(String node, PeerMessage message, byte[] body);

    /** Sends a request, and spares it the copy on the heap if the network has buffers of its own. */
    default CompletableFuture<byte[]> ask(String node, PeerMessage message, PeerBody body) {
        return ask(node, message, body.toArray());
    }

    /** Sends a small request that should overtake bulk data, and so may arrive before earlier ones. */
    default CompletableFuture<byte[]> askUrgently(String node, PeerMessage message, PeerBody body) {
        return ask(node, message, body);
    }

    /**
     * Sends a one-way message over the link to the node or, failing that, over the link from it. The latter reaches a
     * member that this node does not know about yet.
     */
    void tell(String node, PeerMessage message, byte[] body);

    /**
     * Like {@link #tell}, but prefers the link from the node. A message that responds to the node's requests then
     * carries TCP's acknowledgement of them.
     */
    default void tellBack(String node, PeerMessage message, byte[] body) {
        tell(node, message, body);
    }

    /** Runs {@code replies}, which completes replies to the node, and sends them in one write if possible. */
    default void replyTogether(String node, Runnable replies) {
        replies.run();
    }

    /**
     * The thread that reads the node's requests and writes the replies, if it accepts tasks.
     *
     * @deprecated not called; a reply may complete on any thread
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // there is no replacement
    default Optional<Executor> replyLoop(String node) {
        return Optional.empty();
    }

    /** The thread that writes to the link to the node, if it accepts tasks. They must not block. */
    default Optional<ScheduledExecutorService> eventLoop(String node) {
        return Optional.empty();
    }

    /**
     * Replaces the other members and their addresses after a membership change. May be called before or after
     * {@link #start}. Nodes that are not listed may still connect if they have this group's data.
     */
    default void onMembers(Map<String, List<InetSocketAddress>> others) {}

    /** Whether the link to the node appears to be up. */
    boolean isConnected(String node);

    /** The address at which the node is connected; empty if the link is down. */
    default Optional<InetSocketAddress> reachedAt(String node) {
        return Optional.empty();
    }

    /** The address on which this node listens for its peers. */
    InetSocketAddress address();

    /** Closes all links in bounded time and fails pending requests. */
    @Override
    void close();
}
