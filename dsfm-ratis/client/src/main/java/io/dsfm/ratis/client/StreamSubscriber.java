package io.dsfm.ratis.client;

import io.dsfm.ratis.client.StreamEndedException.Reason;
import io.dsfm.ratis.client.StreamOptions.Source;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.StreamCredit;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.StreamRecipient;
import io.dsfm.ratis.proto.StreamResults;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.statemachine.Recipient;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a subscription to the result stream alive. If the current node fails, goes silent or loses contact with its
 * group, the subscription resumes on another node at the next sequence.
 *
 * <p>Threading: the stream's event loop, except for the methods that {@link ResultStream} calls.
 *
 * <p>Invariants: every result below {@code next} is buffered, consumed or filtered out. {@code chain} is the chain
 * digest at {@code next - 1}. Each subscription sends it, so a node with a different history is detected.
 */
final class StreamSubscriber implements NodeLink.Listener {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** How long to insist on the preferred kind of node before accepting any node. */
    private static final long PREFERENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a connected node may take to confirm the subscription. */
    private static final long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How often to ask the node for the leader, which doubles as a heartbeat, and to grant credit. See {@link #askNanos}. */
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A node that has known no leader for this long may be partitioned from its group. */
    private static final long LEADERLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long CONNECTED = 0;

    private final Transport transport;
    private final EventLoop eventLoop;
    private final StreamOptions options;
    private final StreamBuffer buffer;
    private final Runnable onAvailable;
    private final StreamEndpoints endpoints;
    private final Routes routes;
    private final GroupPin pin;
    private final Backoff backoff = new Backoff(LONGEST_WAIT_NANOS);
    private final long openedEpochNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());

    /**
     * Whether the opening thread still waits for the first sequence. Afterwards it may have submitted inputs, so the
     * node has to look back to {@link #openedEpochNanos}. Either thread clears it.
     */
    private final AtomicBoolean isAwaited = new AtomicBoolean(true);

    private final CountDownLatch started = new CountDownLatch(1);

    /** Whether the current subscription has asked the node to look back. */
    private boolean looksBack;

    private @Nullable NodeLink link;
    private final ResponseTimeout timeout = new ResponseTimeout();
    /** The id of the current subscription; incremented for each new one. */
    private long subscriptionId;

    /** Whether the subscription has been requested; {@link #isSubscribed} is set once the node confirms it. */
    private boolean isRequested;

    private boolean isSubscribed;
    /** The sequence of the next result, or {@link StreamOptions#NEXT} or {@link StreamOptions#OLDEST}. */
    private long next;

    private @Nullable Long chain;
    /** Without a link: when to reconnect. With a link: when the node's welcome arrived. */
    private long atNanos;

    private long askedNanos;
    /** Whether results have arrived, or were still unread, since the node was last asked. */
    private boolean isActive;

    private boolean hasLeader;
    private long leaderlessNanos;
    private boolean isClosed;
    private @Nullable Future<?> timer;
    /** Whether the timer is set for the next question, instead of the next tick. */
    private boolean isResting;
    /** When the stream was disconnected, or {@link #CONNECTED}. Written by the event loop. */
    private volatile long disconnectedNanos;

    private volatile String lastFailure = "none";
    private volatile long newestSequence = ResultStream.UNKNOWN;

    StreamSubscriber(
            Transport transport,
            EventLoop eventLoop,
            StreamOptions options,
            StreamBuffer buffer,
            @Nullable Long previousChainDigest,
            Runnable onAvailable) {
        this.transport = transport;
        this.eventLoop = eventLoop;
        this.options = options;
        this.buffer = buffer;
        this.chain = previousChainDigest;
        this.onAvailable = onAvailable;
        this.endpoints = new StreamEndpoints(options.addresses());
        this.routes = new Routes(options.addresses());
        this.pin = new GroupPin(options.groupId());
        this.next = options.from();
        this.disconnectedNanos = ClientClock.nanos();
    }

    void start() {
        setTimer(TICK_NANOS);
        connect(ClientClock.nanos());
    }

    /** Waits until the first sequence is known or the stream has ended, but not beyond the timeout. The opening thread. */
    void awaitStart(Duration timeout) {
        try {
            var unused = started.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        skipWait();
    }

    /** Notes that the opening thread continues. Any thread. */
    void skipWait() {
        isAwaited.set(false);
    }

    void close() {
        end(Reason.CLOSED, 0, "the stream was closed");
    }

    /** How long the stream has been disconnected. Any thread. */
    long disconnectedNanos() {
        long since = disconnectedNanos;
        return since == CONNECTED ? 0 : ClientClock.nanos() - since;
    }

    /** The node's newest sequence when the subscription began. Any thread. */
    long newestSequence() {
        return newestSequence;
    }

    String groupId() {
        return pin.id();
    }

    String lastFailure() {
        return lastFailure;
    }

    /** Grants the node credit for the results consumed since the last grant. */
    void giveCredit() {
        NodeLink open = link;
        if (open == null || !isSubscribed) {
            return; // the next subscription accounts for the consumed results
        }
        long bytes = buffer.giveCredit();
        if (bytes > 0) {
            StreamCredit.Builder credit =
                    StreamCredit.newBuilder().setSubscriptionId(subscriptionId).setCreditBytes(bytes);
            open.sendAndFlush(ClientFrame.newBuilder().setStreamCredit(credit));
        }
    }

    private void connect(long nowNanos) {
        isSubscribed = false;
        hasLeader = false;
        leaderlessNanos = nowNanos;
        atNanos = nowNanos;
        askedNanos = nowNanos;
        Route route = routes.next(endpoints.current(), transport.usesSockets(), nowNanos);
        link = new NodeLink(
                transport, eventLoop, route, routes, options.group(), options.tls(), options.token(), this, nowNanos);
    }

    private void setTimer(long delayNanos) {
        if (timer != null) {
            timer.cancel(false);
        }
        isResting = false;
        if (!isClosed) {
            timer = eventLoop.schedule(this::onTimer, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** A healthy stream does not tick, because an API port runs a thousand of them on the node's CPU. */
    private void onTimer() {
        setTimer(TICK_NANOS);
        long nowNanos = ClientClock.nanos();
        check(nowNanos);
        NodeLink open = link;
        if (open != null && isSubscribed && hasLeader && open.askedNanos() == NodeLink.NOT_ASKED) {
            setTimer(askedNanos + askNanos(open) - nowNanos);
            isResting = true;
        }
    }

    private void stopResting() {
        if (isResting) {
            setTimer(TICK_NANOS);
        }
    }

    /** A node with many subscribers has the idle ones ask less often. */
    private long askNanos(NodeLink open) {
        Welcome welcome = open.welcome();
        if (isActive || !hasLeader || welcome == null) {
            return ASK_NANOS;
        }
        long wantedNanos = TimeUnit.MILLISECONDS.toNanos(welcome.getIdleProbeMillis());
        return Math.max(ASK_NANOS, Math.min(wantedNanos, NodeLink.PING_NANOS));
    }

    private void check(long nowNanos) {
        NodeLink open = link;
        if (isClosed) {
            return;
        }
        if (open == null) {
            if (nowNanos >= atNanos) {
                connect(nowNanos);
            }
            return;
        }
        timeout.check(open, nowNanos);
        if (!open.isOpen()) {
            return; // just closed, or still waiting for the welcome
        }
        if (!isSubscribed && nowNanos - atNanos >= BEGIN_NANOS) {
            open.close("subscription timed out: afterMillis=" + TimeUnit.NANOSECONDS.toMillis(BEGIN_NANOS));
        } else if (!hasLeader && nowNanos - leaderlessNanos >= LEADERLESS_NANOS && !endpoints.isOnlyOne()) {
            open.close("has no leader: afterMillis=" + TimeUnit.NANOSECONDS.toMillis(LEADERLESS_NANOS));
        } else if (isSubscribed && nowNanos - askedNanos >= askNanos(open)) {
            askedNanos = nowNanos;
            isActive = buffer.waitingBytes() > 0;
            open.askLeader(nowNanos);
            giveCredit();
        }
    }

    private void onWelcome(NodeLink from, Welcome welcome) {
        endpoints.learn(welcome);
        timeout.onWelcome();
        if (!isRequested) {
            atNanos = ClientClock.nanos();
            leaderlessNanos = atNanos;
        }
        onLeader(welcome.getLeader());
        if (isRequested) {
            return;
        }
        if (options.filter().isDelegated() && !welcome.getSupportsDelegation()) {
            from.close("runs a version without the right 'delegate'; upgrade dsfm on it");
            return;
        }
        if (options.filter().recipient() != null && !welcome.getSupportsAudiences()) {
            from.close("runs a version without audiences; upgrade dsfm on it");
            return;
        }
        boolean leads = welcome.getLeader().getNode().equals(welcome.getNode());
        Source source = options.source();
        boolean isWanted = source == Source.ANY || (source == Source.LEADER ? leads : !leads && hasLeader);
        if (isWanted || disconnectedNanos() > PREFERENCE_NANOS) {
            subscribe(from);
            return;
        }
        boolean isRoundOver = source == Source.LEADER ? endpoints.advanceTo(welcome.getLeader()) : endpoints.advance();
        leave(from, isRoundOver);
        from.close("not the preferred kind of node");
    }

    private void subscribe(NodeLink to) {
        isRequested = true;
        subscriptionId++;
        Subscribe.Builder subscribe = Subscribe.newBuilder()
                .setSubscriptionId(subscriptionId)
                .setFromSequence(Math.max(next, 0))
                .setFromOldest(next == StreamOptions.OLDEST)
                .setReadsAudiences(true)
                .addAllClients(options.filter().clients())
                .addAllEventTypes(options.filter().eventTypes())
                .setCreditBytes(buffer.restart(options.windowBytes()));
        looksBack = next == StreamOptions.NEXT && !isAwaited.get();
        if (looksBack) {
            subscribe.setOpenedNanos(openedEpochNanos);
        }
        Recipient recipient = options.filter().recipient();
        if (options.filter().isDelegated()) {
            subscribe.setDelegated(true).setRecipient(StreamRecipient.getDefaultInstance());
        } else if (recipient != null) {
            subscribe.getRecipientBuilder().setCaller(recipient.caller()).setClientId(recipient.clientId());
        }
        if (chain != null) {
            subscribe.setPreviousChainDigest(chain);
        }
        to.sendAndFlush(ClientFrame.newBuilder().setSubscribe(subscribe));
    }

    private void onLeader(Leader leader) {
        if (!leader.getNode().isEmpty()) {
            hasLeader = true;
        } else if (hasLeader) {
            hasLeader = false;
            leaderlessNanos = ClientClock.nanos();
            stopResting();
        }
    }

    private void onSubscribed(NodeLink from, Subscribed subscribed) {
        boolean isRelative = next == StreamOptions.NEXT || next == StreamOptions.OLDEST;
        if (!isRelative && subscribed.getFirstSequence() != next) {
            from.close(
                    "started at the wrong sequence: sequence=" + subscribed.getFirstSequence() + ", expected=" + next);
            return;
        }
        if (next == StreamOptions.NEXT && !looksBack && !isAwaited.getAndSet(false)) {
            from.close("confirmed the subscription after open() had returned");
            return;
        }
        if (isRelative) {
            next = subscribed.getFirstSequence();
            buffer.start(next);
        }
        isSubscribed = true;
        newestSequence = subscribed.getNewestSequence();
        buffer.limitWindow(subscribed.getCreditMaxBytes());
        disconnectedNanos = CONNECTED;
        backoff.reset();
        // A node that is cut off may never get the results that the others have dropped.
        if (hasLeader || newestSequence >= next) {
            endpoints.onFound();
        }
        started.countDown();
    }

    private void onResults(NodeLink from, StreamResults results) {
        ByteBuffer records = results.getRecords().asReadOnlyByteBuffer();
        long through = results.getThroughSequence();
        if (records.hasRemaining() && !isActive) {
            isActive = true;
            stopResting();
        }
        while (records.hasRemaining()) {
            StreamResult result;
            try {
                result = ResultCodec.decode(records);
            } catch (IllegalArgumentException e) {
                from.close("sent a malformed result: " + e.getMessage());
                return;
            }
            boolean isNext = options.filter().isAll() ? result.sequence() == next : result.sequence() >= next;
            if (!isNext || result.sequence() > through) {
                from.close("sent results out of order: sequence=" + result.sequence() + ", expected=" + next);
                return;
            }
            buffer.add(result);
            next = result.sequence() + 1;
            chain = result.chainDigest();
        }
        if (through >= next) {
            next = through + 1;
            buffer.pass(next, results.getChainDigest());
        }
        chain = results.getChainDigest();
    }

    private void onEnded(NodeLink from, StreamEnded ended) {
        long oldest = ended.getOldestSequence();
        switch (ended.getReason()) {
            case STREAM_TOO_OLD -> {
                endpoints.onTruncated(oldest);
                if (endpoints.areAllTruncated()) {
                    end(Reason.TOO_OLD, endpoints.oldestSequence(), ended.getDetail());
                } else {
                    leave(from, endpoints.advance());
                    from.close("no longer retains these results: oldestSequence=" + oldest);
                }
            }
            case STREAM_TOO_SLOW -> end(Reason.TOO_SLOW, oldest, ended.getDetail());
            case STREAM_CONTRADICTED -> end(Reason.CONTRADICTED, oldest, ended.getDetail());
            case STREAM_TOO_MANY -> from.close(ended.getDetail());
            default -> end(Reason.REFUSED, oldest, ended.getDetail(), Refusals.right(ended.getMissingRight()));
        }
    }

    private void end(Reason reason, long oldestSequence, String detail) {
        end(reason, oldestSequence, detail, null);
    }

    private void end(Reason reason, long oldestSequence, String detail, @Nullable Right missing) {
        isClosed = true;
        buffer.end(new StreamEndedException(reason, next, oldestSequence, detail, missing));
        started.countDown();
        if (link != null) {
            link.close(detail);
        }
        if (timer != null) {
            timer.cancel(false); // the event loop may be shared
        }
        onAvailable.run();
    }

    /**
     * Drops the link and schedules a connection to the current address, which the caller has already advanced. Backs
     * off first if every address has been tried.
     */
    private void leave(NodeLink from, boolean isRoundOver) {
        if (link == from) {
            link = null;
            isSubscribed = false;
            isRequested = false;
            long nowNanos = ClientClock.nanos();
            if (disconnectedNanos == CONNECTED) {
                disconnectedNanos = nowNanos;
            }
            atNanos = isRoundOver ? nowNanos + backoff.nextNanos() : nowNanos;
            setTimer(atNanos - nowNanos); // deferred, because the next link may fail synchronously
        }
    }

    @Override
    public void onFrame(NodeLink from, NodeFrame frame) {
        if (!pin.admits(from, frame) || from != link) {
            return;
        }
        switch (frame.getKindCase()) {
            case WELCOME -> onWelcome(from, frame.getWelcome());
            case LEADER_CHANGED -> onLeader(frame.getLeaderChanged().getLeader());
            case SUBSCRIBED -> {
                if (frame.getSubscribed().getSubscriptionId() == subscriptionId) {
                    onSubscribed(from, frame.getSubscribed());
                }
            }
            case STREAM_RESULTS -> {
                if (frame.getStreamResults().getSubscriptionId() == subscriptionId && isSubscribed) {
                    onResults(from, frame.getStreamResults());
                }
            }
            case STREAM_ENDED -> {
                if (frame.getStreamEnded().getSubscriptionId() == subscriptionId) {
                    onEnded(from, frame.getStreamEnded());
                }
            }
            default -> {
                // not for this subscription
            }
        }
    }

    @Override
    public void onReadComplete(NodeLink from) {
        onAvailable.run();
    }

    @Override
    public void onClosed(NodeLink from, String reason) {
        if (from == link) {
            lastFailure = from.address() + " " + from.route().explain(reason);
            if (from.isTokenRefused()) {
                endpoints.onTokenRefused();
                if (endpoints.haveAllRefusedToken()) {
                    Right needed = options.filter().isDelegated() ? Right.DELEGATE : Right.FOLLOW;
                    end(Reason.REFUSED, 0, "no node accepts the token: " + lastFailure, needed);
                }
            }
            boolean hasRouteFailed = from.welcome() == null && !from.isTokenRefused();
            if (hasRouteFailed && routes.hasUntried(from.address(), transport.usesSockets(), ClientClock.nanos())) {
                leave(from, false);
                return;
            }
            if (!from.isTokenRefused()) { // that node may still have the results that another one lacks
                endpoints.onFailed();
            }
            if (from.isForeign() && endpoints.onForeign()) {
                end(Reason.CONTRADICTED, 0, "no node of the group is left: " + lastFailure);
            }
            if (endpoints.areAllTruncated()) {
                end(Reason.TOO_OLD, endpoints.oldestSequence(), "no other node is reachable: " + lastFailure);
            }
            leave(from, endpoints.advance());
        }
    }
}
