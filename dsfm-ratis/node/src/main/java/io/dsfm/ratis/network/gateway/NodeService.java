package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.InputsRequest;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.Caller;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node's services, as the gateway sees them.
 *
 * <p>Threading: called by any of the gateway's event loops; no method blocks. Futures complete on any thread.
 *
 * <p>The gateway sets the correlation id of every response.
 */
public interface NodeService {

    /** Returns the handshake response, to which the gateway adds the protocol version and its limits. */
    Welcome welcome();

    /** Returns the leader as far as this node knows. */
    Leader leader();

    /**
     * Submits one connection's requests to the log, in order. If one is refused, so are all later ones. An
     * accepted request ends in an outcome on the client's attached sink or, if its fate is unknown, in
     * {@link OutcomeSink#onLeaderChanged}.
     *
     * @param requests already validated: positive ids, sizes within the limits. Valid only during the call
     * @param sink receives {@link OutcomeSink#onRefused} if an accepted request fails to enter the log
     * @return the number of accepted requests; {@link #refusal} explains the first refused one
     */
    int submit(Requests requests, OutcomeSink sink);

    /** Returns why this leader must refuse every idempotency key, or null if it need not or is not the leader. */
    @Nullable
    String whyNoKeys();

    /** Returns the refusal of an input with a caller, or null if every member can read one. */
    Refusal.@Nullable Builder refusalOfCallers();

    /** See {@link CallerPolicy#ofConnection}. */
    Caller identify(Caller client);

    default MethodGuard methodGuard() {
        return MethodGuard.NO_METHODS;
    }

    /** Returns null if this node knows no other groups, and no reserved names. */
    default @Nullable CallerPolicy callers() {
        return null;
    }

    /** Returns the refusal of an input with a reserved name, or null if every member guards those names. */
    default Refusal.@Nullable Builder refusalOfCalls() {
        return null;
    }

    /** Returns the refusal of a client's input or query while this node does not know its shard to be open, or null. */
    default Refusal.@Nullable Builder refusalOfShard() {
        return null;
    }

    /** Returns the token verifier, or null if this node accepts no tokens. */
    default @Nullable TokenVerifier tokens() {
        return null;
    }

    /**
     * Returns the send buffer that a client needs for the outputs that the active version declares, or 0 for any. Any thread may ask,
     * and it takes no lock.
     */
    default int bufferBytesMin(int configuredOutputBytes) {
        return 0;
    }

    /** Whether this node records callers. */
    default boolean hasCallers() {
        return false;
    }

    /** Returns the caller that state machines see for a client's own calls; empty if it is anonymous. */
    default String identityOf(Caller client) {
        return client.identity();
    }

    /** Returns a temporary refusal while {@link #identityOf} is not certain, or else null. */
    default Refusal.@Nullable Builder refusalOfIdentity(Caller client) {
        return null;
    }

    /** See {@link CallerPolicy#isGenuine}. */
    boolean isGenuine(String voucher);

    /** Returns the refusal of a request that could make the state grow while a heap is full, or null. */
    Refusal.@Nullable Builder refusalForHeap(SubmitReader request, Caller caller);

    /** Returns why {@link #submit} refused a request. */
    Refusal refusal();

    /** Explains why {@link #submit} has not taken a request. */
    default Refusal refusalOfInput() {
        return refusal();
    }

    /**
     * Opens a session through the log and attaches the sink to that session. The response is
     * {@link OutcomeSink#onSessionOpened}.
     *
     * @return the refusal, or null if the request was accepted
     */
    @Nullable
    Refusal openSession(OpenSession request, OutcomeSink sink);

    /** Attaches the sink to a client's session. Later outcomes of that session, and of no other, go to this sink. */
    void attach(long clientId, long sessionId, OutcomeSink sink);

    /**
     * Detaches the sink of a closed connection from the clients that still use it.
     *
     * @param clientIds every client that was ever attached to the sink; not modified afterwards
     */
    void detach(long[] clientIds, OutcomeSink sink);

    /**
     * Renews a session through the log. There is no response, and a follower ignores the call.
     *
     * @param sink the sink of the requesting connection
     */
    void keepAlive(long clientId, long sessionId, OutcomeSink sink);

    /** Closes a session through the log. There is no response. */
    void closeSession(long clientId, long sessionId, OutcomeSink sink);

    /**
     * Runs a linearizable query: the state reflects every result that any node released before the call.
     *
     * @return the answer; fails with {@link RefusedException} if refused, as on any node but the leader
     */
    CompletableFuture<byte[]> query(String caller, byte[] query, QueryTicket ticket);

    /**
     * An answer from a non-voting node's local state.
     *
     * @param ageNanos the staleness bound: the answer reflects every result released at least this long ago
     */
    record DatedAnswer(byte[] answer, long ageNanos) {}

    /** Queries the local state on a non-voting node. On a voter, behaves like {@link #query}. */
    CompletableFuture<DatedAnswer> queryHere(String caller, byte[] query, QueryTicket ticket);

    /**
     * Subscribes the sink to the result stream, with the request's initial credit. The response is
     * {@link StreamSink#onSubscribed} or {@link StreamSink#onEnded}.
     */
    void subscribe(Subscribe request, StreamSink sink);

    /** Adds flow control credit to a subscription, up to a total of {@code maxBytes}. */
    void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink);

    void unsubscribe(long subscriptionId, StreamSink sink);

    /** Cancels all subscriptions of a closed connection. */
    void unsubscribe(StreamSink sink);

    CompletableFuture<Status> status();

    /** Returns the status without its expensive parts, the digests and metrics. */
    CompletableFuture<Status> glance();

    /** Describes how far a long command has got. Polled while its future is incomplete. */
    CommandProgress progress(ClientFrame command);

    /** Takes a snapshot and compacts the log up to it, unless a local snapshot is accepted and possible. */
    CompletableFuture<SnapshotTaken> snapshot(boolean mayBeLocal);

    /** Changes the membership. Completes when the change is done, or fails with {@link RefusedException}. */
    CompletableFuture<Void> changeMember(MemberRequest request);

    /** Starts timing the entries that are appended from now on, if it has not already. Null if the node cannot. */
    default @Nullable EntryTimer entryTimer() {
        return null;
    }

    CompletableFuture<TablePage> readTables(TableRequest request);

    /** Starts a backup or returns its next chunk. */
    CompletableFuture<BackupPiece> backup(BackupRequest request);

    CompletableFuture<Differences> differences();

    /** Returns which application version executed which entries. */
    CompletableFuture<VersionHistory> history(HistoryRequest request);

    /** Checks whether the node could switch to another version of the application. */
    CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby);

    /** Switches the group to another version of the application. */
    CompletableFuture<Activated> activate(int version, long jar);

    /** Carries out one step of skipping an input, and returns why it must not be skipped, or an empty string. */
    CompletableFuture<String> skip(SkipRequest request);

    /** Reports what the instances have computed in a dispute, with texts for {@code sequence}. */
    CompletableFuture<DisputeReport> dispute(long sequence);

    /** Ends a dispute, and returns the index of the committed decision. */
    CompletableFuture<Long> decide(DecideRequest request);

    /** Transfers leadership. Completes when the target node is the leader. */
    CompletableFuture<Void> transfer(String node);

    /** Reads a page of requests from the committed log. */
    CompletableFuture<LoggedInputs> inputs(InputsRequest request);

    /** Lets this node bootstrap the group for a short time, if all voters are empty. */
    void permitBootstrap();

    /** Records or cancels the announcement that this node is about to be stopped. */
    void onStopNotice(StopNotice notice);

    /**
     * Returns the address to which a client may have a tunnel.
     *
     * @throws RefusedException if it is not a member's client address, or this node opens no tunnels
     */
    HostPort tunnelTarget(String address);

    /** Carries out one step of a deploy. {@code sender} describes the caller for the log. */
    CompletableFuture<DeployReply> deploy(DeployRequest request, String sender);
}
