package io.dsfm.ratis.client;

import io.dsfm.ratis.client.ClientSession.Verdict;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.wire.ReleasedTexts;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The core of a client: keeps a link to the leader, sends queued requests, and passes responses to the session.
 *
 * <p>Threading: the client's event loop.
 */
final class ClientAgent implements NodeLink.Listener {

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SHORTEST_KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Transport transport;
    private final EventLoop eventLoop;
    private final SubmitQueue queue;
    private final ClientSession session;
    private final QueryTracker queries = new QueryTracker();
    private final Routes routes;
    private final GroupPin pin;
    private final LeaderSearch search;
    private final Backoff pause = new Backoff(LONGEST_PAUSE_NANOS);
    private final LeaderWatch watch = new LeaderWatch();
    private final PendingOpenTracker openings;
    private final DirectProbe direct;
    private final Alarm alarm;
    /** The link that requests are sent on; null while no leader is known. */
    private @Nullable NodeLink leader;
    /** The link that requests were last sent on. Responses from other links are ignored. */
    private @Nullable NodeLink source;

    private boolean openingSent;
    /** Sending is paused until this time. */
    private long pausedUntilNanos;
    /** When the client last sent something that keeps the session alive. */
    private long submittedNanos;

    /** The last retriable refusal; cleared by the next successful response. */
    private String lastRefusal = "";
    /** Whether that refusal came from a leader that cannot serve. */
    private boolean isLeaderWaiting;

    /** Why this client can never reach its group, such as a wrong group name; empty if there is no such error. */
    private String fatalError = "";

    private RefusedException.Reason fatalReason = RefusedException.Reason.OTHER;

    /** Why only probes may be sent; null if everything may. */
    private @Nullable String hold;

    /** See {@link #silentSinceNanos()}. Callers set it, and the event loop clears it. */
    private volatile long silentSinceNanos = ClientClock.NEVER;

    private boolean closed;
    private @Nullable SessionCloser closer;

    ClientAgent(
            Transport transport, EventLoop eventLoop, ClientOptions options, SubmitQueue queue, long correlationId) {
        this.transport = transport;
        this.eventLoop = eventLoop;
        this.queue = queue;
        session = new ClientSession(options.clientId(), correlationId, options.window(), queue);
        openings = new PendingOpenTracker(RandomId.of(options) != null);
        alarm = new Alarm(eventLoop, this::onTimer);
        routes = new Routes(options.addresses());
        direct = new DirectProbe(
                routes,
                (route, scratch, listener) -> new NodeLink(
                        transport,
                        eventLoop,
                        route,
                        scratch,
                        options.group(),
                        options.tls(),
                        null,
                        listener,
                        ClientClock.nanos()));
        pin = new GroupPin(options.groupId());
        search = new LeaderSearch(options.addresses(), address -> open(address, options));
    }

    private NodeLink open(HostPort address, ClientOptions options) {
        long now = ClientClock.nanos();
        // Only the leader is worth a tunnel: any reachable node reports leader changes.
        Route route = routes.next(address, transport.usesSockets() && search.isSought(address), now);
        return new NodeLink(
                transport, eventLoop, route, routes, options.group(), options.tls(), options.token(), this, now);
    }

    void start() {
        search.start(ClientClock.nanos());
        onTimer();
    }

    /** Sends only probes until {@link #release}. Other requests wait in order, and no session is opened. */
    void hold(String why) {
        hold = why;
    }

    void release() {
        hold = null;
        queries.restart();
        afterEvent();
    }

    /** Stops connecting permanently, and refuses all requests. */
    void abandon(RefusedException.Reason reason, String why) {
        if (!isUsable()) {
            return;
        }
        fatalError = why;
        fatalReason = reason;
        leader = null;
        session.onUnusable(reason, why);
        queries.close(reason, why);
        openings.complete(session, ClientClock.nanos(), state());
        search.close();
        direct.close();
        alarm.cancel();
    }

    boolean isUsable() {
        return !closed && fatalError.isEmpty();
    }

    /** Returns when this method was first called after the group's last response. Any thread. */
    long silentSinceNanos() {
        long since = silentSinceNanos;
        if (since == ClientClock.NEVER) {
            since = ClientClock.nanos();
            silentSinceNanos = since;
        }
        return since;
    }

    private void endSilence() {
        if (silentSinceNanos != ClientClock.NEVER) {
            silentSinceNanos = ClientClock.NEVER;
        }
    }

    void onQueued() {
        if (!closed) {
            queue.drain(session::add);
            afterEvent();
        }
    }

    void ask(PendingQuery question) {
        if (!isUsable()) {
            question.completeExceptionally(
                    closed ? RefusedException.closed() : new RefusedException(fatalReason, fatalError));
            return;
        }
        queries.add(question);
        afterEvent();
    }

    void await(CompletableFuture<Long> ready, long deadlineNanos) {
        openings.add(ready, deadlineNanos);
        if (closed) {
            openings.close();
        }
        afterEvent();
    }

    /** Closes the client, after briefly trying to close its session. */
    void close(Runnable onClosed) {
        if (closed) {
            return;
        }
        closed = true;
        session.close();
        queries.close(RefusedException.Reason.CLOSED, "client is closed");
        openings.close();
        direct.close();
        alarm.cancel();
        Runnable end = () -> {
            search.close();
            onClosed.run();
        };
        boolean hasSession = session.loss() == null && (session.opened() != null || openingSent);
        NodeLink link = leader;
        if (hasSession && link != null && link.isOpen()) {
            closer = new SessionCloser(link, session, end);
            eventLoop.schedule(closer::finish, SessionCloser.LONGEST_NANOS, TimeUnit.NANOSECONDS);
        } else {
            end.run();
        }
    }

    @Override
    public void onFrame(NodeLink link, NodeFrame frame) {
        if (!pin.admits(link, frame)) {
            return;
        }
        if (closer != null) {
            closer.onFrame(link, frame);
            return;
        }
        switch (frame.getKindCase()) {
            case WELCOME -> {
                search.onWelcome(link, frame.getWelcome());
                if (link.isOpen()) { // unless it was closed as a duplicate of another link to the same node
                    onWelcome(link, frame.getWelcome().getLeader());
                }
                return;
            }
            case LEADER_CHANGED ->
                onLeaderChanged(link, frame.getLeaderChanged().getLeader());
            case REFUSAL -> onRefusal(link, frame.getRefusal());
            case SESSION_OPENED -> {
                if (session.onOpened(frame.getSessionOpened())) {
                    onProgress(link);
                }
            }
            case PONG -> {
                if (frame.getPong().getReceiving()) {
                    onArriving(link);
                }
            }
            case INPUT_TIMING -> session.onTiming(frame.getInputTiming());
            case ANSWER -> {
                onProgress(link);
                queries.onAnswer(frame.getAnswer());
            }
            default -> {
                // Any other frame only shows that the node is alive.
            }
        }
        onAlive(link);
    }

    @Override
    public void onOutcomes(NodeLink link, OutcomeReader outcomes) {
        if (!pin.admits(link, true) || closer != null) {
            return;
        }
        if (link == source) {
            onProgress(link);
            session.onOutcomes(outcomes, link.heardNanos());
        }
        onAlive(link);
    }

    private void onAlive(NodeLink link) {
        if (link == leader && search.isSearching()) {
            search.stop(link);
        }
    }

    @Override
    public void onArriving(NodeLink link) {
        if (link == leader) {
            watch.onProgress(link.heardNanos());
        }
    }

    @Override
    public void onReadComplete(NodeLink link) {
        afterEvent();
    }

    @Override
    public void onWritable(NodeLink link) {
        afterEvent();
    }

    @Override
    public void onClosed(NodeLink link, String reason) {
        if (closer != null) {
            closer.onClosed(link);
        }
        if (!isUsable()) {
            return;
        }
        long now = ClientClock.nanos();
        if (link == leader) {
            search.start(now);
            leader = null;
        }
        search.onClosed(link, reason, now);
        if (search.areAllIncompatible()) {
            abandon(RefusedException.Reason.OTHER, "no node is compatible with this client: " + search.lastFailure());
            return;
        }
        if (link.isTokenRefused() && search.haveAllRefusedToken()) {
            // The client keeps connecting, because its token may be replaced.
            String why = "no node accepts the token: " + search.lastFailure();
            session.onTokenRefused(why);
            queries.close(RefusedException.Reason.NOT_PERMITTED, why);
            openings.fail(new RefusedException(RefusedException.Reason.NOT_PERMITTED, why));
        }
        alarm.set(dueNanos(now), now);
    }

    /**
     * Handles the leader named in a welcome. If this client already has a leader, the welcome comes from a new link and
     * may be stale, so only the address is recorded. No leader change is missed, because a newly elected node announces
     * itself.
     */
    private void onWelcome(NodeLink link, Leader named) {
        if (leader == null || link == leader || search.isSearching()) {
            onLeader(link, named);
        } else {
            search.learn(named);
        }
    }

    /** Switches to {@code link} if its node says that it is the leader. */
    private void onLeader(NodeLink link, Leader named) {
        search.learn(named);
        if (!isLeaderItself(link, named) || isDuplicateOfLeaderLink(link)) {
            return;
        }
        session.onLeader(link.welcome());
        if (link != leader) {
            NodeLink before = source;
            leader = link;
            source = link;
            pause.reset(); // refusals from before the election are irrelevant now
            pausedUntilNanos = 0;
            endSilence();
            restart();
            search.stop(link);
            if (before != null && before != link) {
                // The former leader would keep reporting on this client's requests over the old link. Reconnecting
                // clears that state.
                before.close("not needed");
            }
        } else if (!watch.isDue()) {
            search.stop(link);
        }
    }

    /**
     * Handles a leader change notification. A new leader announces itself once when elected and again when ready, and
     * queues requests in between. A node always announces that it has lost leadership, even if it regains it later.
     */
    private void onLeaderChanged(NodeLink link, Leader named) {
        if (link == leader && !isLeaderItself(link, named)) {
            loseLeader();
        }
        onLeader(link, named);
    }

    private static boolean isLeaderItself(NodeLink link, Leader named) {
        return link.welcome() != null
                && !named.getNode().isEmpty()
                && named.getNode().equals(link.welcome().getNode());
    }

    /** Whether the link is a second address of the current leader, which already has this client's requests. */
    private boolean isDuplicateOfLeaderLink(NodeLink link) {
        return leader != null
                && leader != link
                && leader.isOpen()
                && leader.askedNanos() == NodeLink.NOT_ASKED
                && leader.welcome().getNode().equals(link.welcome().getNode());
    }

    private void loseLeader() {
        leader = null;
        search.start(ClientClock.nanos());
    }

    private void onRefusal(NodeLink link, Refusal refusal) {
        if (link != source) {
            return;
        }
        search.learn(refusal.getLeader());
        if (!refusal.getDetail().isEmpty()) {
            lastRefusal = refusal.getReason() + ", " + refusal.getDetail();
            isLeaderWaiting = !ReleasedTexts.waitReason(refusal).isEmpty();
        }
        long now = ClientClock.nanos();
        Verdict verdict;
        if (refusal.getRequestNumber() != 0) {
            verdict = session.onRefused(refusal, now);
        } else if (session.opened() == null
                && refusal.getCorrelationId() == session.opening().getCorrelationId()) {
            verdict = onOpeningRefused(refusal);
        } else {
            verdict = queries.onRefused(refusal, now);
        }
        if (verdict == Verdict.WAIT && pausedUntilNanos <= now) {
            pausedUntilNanos = now + pause.nextNanos();
        } else if (verdict == Verdict.FIND_LEADER && link == leader) {
            loseLeader();
        }
    }

    private Verdict onOpeningRefused(Refusal refusal) {
        openingSent = false;
        return switch (refusal.getReason()) {
            case NOT_LEADER -> Verdict.FIND_LEADER;
            case INVALID, TOO_LARGE -> {
                session.onNeverOpened(refusal);
                yield Verdict.CONTINUE;
            }
            default -> Verdict.WAIT;
        };
    }

    private void onProgress(NodeLink link) {
        watch.onProgress(link.heardNanos());
        pause.reset();
        isLeaderWaiting = false;
        lastRefusal = "";
        search.onProgress();
        endSilence();
    }

    /** Resends all unanswered requests, because they may have been lost. */
    private void restart() {
        openingSent = false;
        session.restart();
        queries.restart();
    }

    private void onTimer() {
        long now = ClientClock.nanos();
        expire(now);
        if (leader != null) {
            direct.onTimer(leader, now);
            watch(leader, now);
        }
        search.onTimer(now);
        afterEvent();
    }

    private void expire(long nowNanos) {
        if (Math.min(session.earliestDeadlineNanos(), queries.earliestDeadlineNanos()) <= nowNanos) {
            session.expire(nowNanos, state());
            queries.expire(nowNanos, state());
        }
    }

    private void watch(NodeLink link, long nowNanos) {
        if (watch.check(link, search, nowNanos)) {
            restart();
        }
        SessionOpened opened = session.opened();
        if (opened != null && session.loss() == null && nowNanos >= keepAliveNanos(opened)) {
            submittedNanos = nowNanos;
            link.sendAndFlush(ClientFrame.newBuilder().setKeepAlive(ClientSession.keepAlive(opened)));
        }
    }

    private long keepAliveNanos(SessionOpened opened) {
        return submittedNanos + Math.max(SHORTEST_KEEP_ALIVE_NANOS, opened.getTimeoutNanos() / 3);
    }

    private void afterEvent() {
        if (closed) {
            return;
        }
        long now = ClientClock.nanos();
        if (!openings.isEmpty()) {
            openings.complete(session, now, state());
        }
        expire(now); // before sending, so that expired requests are not sent
        queries.queueRetries(now);
        watch.onDue(session.hasWork() || !queries.isEmpty(), now);
        send(now);
        alarm.set(dueNanos(now), now);
    }

    private void send(long nowNanos) {
        NodeLink link = leader;
        if (link == null || nowNanos < pausedUntilNanos) {
            return;
        }
        boolean written = false;
        if (hold == null && session.isToBeOpened(!openings.isEmpty()) && !openingSent) {
            openingSent = true;
            link.send(ClientFrame.newBuilder().setOpenSession(session.opening()));
            written = true;
        }
        while (link.isWritable() && session.loss() == null) {
            SubmitFrame batch = session.nextBatch(nowNanos);
            if (batch == null) {
                break;
            }
            link.send(batch);
            if (!session.isOverloaded(nowNanos)) { // a refused request does not renew the session
                submittedNanos = nowNanos;
            }
            written = true;
        }
        while (link.isWritable()) {
            Query query = queries.next(link.welcome(), hold != null);
            if (query == null) {
                break;
            }
            link.send(ClientFrame.newBuilder().setQuery(query));
            written = true;
        }
        if (written) {
            link.flush();
        }
    }

    /** Describes the connection, for timeout messages. */
    ConnectionState state() {
        String text = "leader=" + (leader == null ? "none" : leader.address()) + ", lastFailure=" + search.lastFailure()
                + (lastRefusal.isEmpty() ? "" : ", lastRefusal=" + lastRefusal)
                + (hold == null ? "" : ", " + hold);
        boolean isExplained = leader != null || search.hasTrouble() || isLeaderWaiting;
        return new ConnectionState(text, isExplained ? FailureCode.NOT_SERVED : FailureCode.NONE);
    }

    private long dueNanos(long nowNanos) {
        if (!fatalError.isEmpty()) {
            return ClientClock.NEVER; // the client has stopped connecting
        }
        long due = Math.min(session.earliestDeadlineNanos(), queries.earliestDeadlineNanos());
        due = Math.min(due, Math.min(openings.earliestDeadlineNanos(), search.dueNanos()));
        due = Math.min(due, queries.nextRetryNanos());
        if (pausedUntilNanos > nowNanos) {
            due = Math.min(due, pausedUntilNanos);
        }
        if (session.pausedUntilNanos() > nowNanos) {
            due = Math.min(due, session.pausedUntilNanos());
        }
        NodeLink link = leader;
        if (link != null) {
            due = Math.min(due, watch.dueNanos(link, search.isSearching()));
            due = Math.min(due, direct.dueNanos(link));
            SessionOpened opened = session.opened();
            if (opened != null && session.loss() == null) {
                due = Math.min(due, keepAliveNanos(opened));
            }
        }
        return due;
    }
}
