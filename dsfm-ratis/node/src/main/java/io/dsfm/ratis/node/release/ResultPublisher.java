package io.dsfm.ratis.node.release;

import static io.dsfm.ratis.node.release.ClientSinks.NO_CORRELATION;
import static io.dsfm.ratis.node.release.ClientSinks.NO_SESSION;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.release.ReleaseEffects;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.node.release.ClientSinks.Attached;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends released results to their clients, and later confirms or revokes provisional ones. Committed results also go to
 * the result stream.
 *
 * <p>Threading: the release thread.
 */
public final class ResultPublisher implements ReleaseEffects {

    private static final Logger LOG = LoggerFactory.getLogger(ResultPublisher.class);

    private final ClientSinks sinks = new ClientSinks();

    /** Unlike a {@code LinkedHashSet}, this needs no iterator for {@code forEach}. */
    private final Set<OutcomeSink> unflushed = Collections.newSetFromMap(new LinkedHashMap<>());

    private final StreamAgent stream;
    private final Counter keyRetries = new Counter();
    private final Counter keyRefusals = new Counter();
    private final Settings settings;
    private long releasedPosition;

    private long finalSequence;

    private long provisional;
    private long revoked;

    /** {@code settings} has the window and timeout reported to clients when they open a session. */
    public ResultPublisher(StreamAgent stream, Settings settings) {
        this.stream = stream;
        this.settings = settings;
    }

    public void register(MetricRegistry registry) {
        registry.register("idempotency.retries", keyRetries);
        registry.register("idempotency.refusals", keyRefusals);
    }

    @Override
    public void release(OutcomeRun run, boolean isProvisional) {
        releasedPosition = run.lastPosition();
        if (isProvisional) {
            provisional += run.size();
        } else {
            onFinal(run);
        }
        if (sinks.isEmpty()) {
            return; // as on a follower
        }
        if (run instanceof ResultRun results) {
            sendAll(results, isProvisional);
        } else {
            send((Outcome) run, isProvisional);
        }
    }

    private void sendAll(ResultRun run, boolean isProvisional) {
        Attached to = null;
        for (long position = run.firstPosition(); position <= run.lastPosition(); position++) {
            to = connectionAt(run, position, to);
            if (to != null) {
                OutcomeSink sink = to.sink();
                sink.onResult(
                        run.clientIdAt(position),
                        run.sessionIdAt(position),
                        run.numberAt(position),
                        run.logIndex(),
                        run.sequenceAt(position),
                        run.timestampNanos(),
                        isProvisional,
                        run.outputs(),
                        run.outputOffsetAt(position));
            }
        }
    }

    private void confirmAll(ResultRun run) {
        Attached to = null;
        for (long position = run.firstPosition(); position <= run.lastPosition(); position++) {
            to = connectionAt(run, position, to);
            if (to != null && position <= to.missedPosition()) {
                settle(run.at(position), Settlement.CONFIRMED);
            } else if (to != null) {
                OutcomeSink sink = to.sink();
                sink.onConfirmed(
                        run.clientIdAt(position),
                        run.sessionIdAt(position),
                        run.numberAt(position),
                        run.logIndex(),
                        run.sequenceAt(position));
            }
        }
    }

    /**
     * Returns the connection of a result's session, or null, and marks it for the next flush.
     *
     * @param previous the connection of the preceding result, which saves the lookup if the client is the same
     */
    private @Nullable Attached connectionAt(ResultRun run, long position, @Nullable Attached previous) {
        long clientId = run.clientIdAt(position);
        if (position > run.firstPosition() && clientId == run.clientIdAt(position - 1)) {
            return previous;
        }
        Attached to = sinks.find(clientId, run.sessionIdAt(position), NO_CORRELATION, run.owner());
        if (to != null) {
            unflushed.add(to.sink());
        }
        return to;
    }

    private @Nullable Attached connectionOf(Outcome outcome) {
        long sessionId = outcome.kind() == OutcomeKind.SESSION_OPENED ? NO_SESSION : outcome.sessionId();
        return outcome.kind() == OutcomeKind.TIMER_FIRED
                ? null
                : sinks.find(outcome.clientId(), sessionId, outcome.correlationId(), outcome.owner());
    }

    private void send(Outcome outcome, boolean isProvisional) {
        Attached to = connectionOf(outcome);
        if (to == null) {
            return;
        }
        OutcomeSink sink = to.sink();
        if (outcome.kind() == OutcomeKind.SESSION_OPENED) {
            attach(outcome.clientId(), outcome.sessionId(), to.sender(), sink);
        } else if (outcome.kind() == OutcomeKind.KEY_REPEATED) {
            keyRetries.inc();
        } else if (outcome.kind() == OutcomeKind.KEY_TABLE_FULL) {
            keyRefusals.inc();
        }
        switch (outcome.kind()) {
            case SESSION_OPENED ->
                sink.onSessionOpened(SessionOpened.newBuilder()
                        .setCorrelationId(outcome.correlationId())
                        .setClientId(outcome.clientId())
                        .setSessionId(outcome.sessionId())
                        .setLastRequestNumber(outcome.number())
                        .setMayBeForgotten(outcome.detail() == Outcome.MAY_BE_FORGOTTEN)
                        .setWindow(settings.answersKept())
                        .setTimeoutNanos(settings.sessionTimeoutNanos())
                        .build());
            case SESSIONS_FULL ->
                sink.onRefused(Refusal.newBuilder()
                        .setReason(RefusalReason.TOO_MANY_SESSIONS)
                        .setClientId(outcome.clientId())
                        .setCorrelationId(outcome.correlationId())
                        .setDetail("too many sessions: sessions=" + outcome.detail()
                                + ", of which a tenth is reserved for callers with few; close unused clients,"
                                + " wait for idle sessions to expire (sessions.timeout), or"
                                + " raise sessions.sessions in the nodes' configuration")
                        .build());
            case FOREIGN_CLIENT ->
                sink.onRefused(Refusal.newBuilder()
                        .setReason(RefusalReason.INVALID)
                        .setClientId(outcome.clientId())
                        .setRequestNumber(outcome.number())
                        .setCorrelationId(outcome.correlationId())
                        .setDetail("the client id is owned by another client name: clientId=" + outcome.clientId()
                                + "; an id keeps its owner after its session ends, so choose another")
                        .setMissingRight(MissingRight.MISSING_CLIENT_ID)
                        .build());
            default -> sink.onOutcome(OutcomePublisher.encode(outcome, isProvisional));
        }
        unflushed.add(sink);
    }

    private void onFinal(OutcomeRun run) {
        if (run.isNewResult()) {
            finalSequence = run.sequenceAt(run.lastPosition());
        }
    }

    @Override
    public void confirm(OutcomeRun run) {
        onFinal(run);
        if (run instanceof ResultRun results) {
            confirmAll(results);
        } else {
            settle((Outcome) run, Settlement.CONFIRMED);
        }
    }

    @Override
    public void revoke(Outcome outcome, boolean wasProvisional) {
        revoked++;
        if (!wasProvisional) {
            LOG.error(
                    "A RESULT RELEASED AS COVERED IS LOST: a majority of the nodes crashed simultaneously:"
                            + " index={}, clientId={}, requestNumber={}",
                    outcome.logIndex(),
                    outcome.clientId(),
                    outcome.number());
        }
        settle(outcome, Settlement.REVOKED);
    }

    @Override
    public void abandon(Outcome outcome) {
        settle(outcome, Settlement.ABANDONED);
    }

    @Override
    public void committed(OutcomeRun run) {
        stream.onCommitted(run);
    }

    private void settle(Outcome outcome, Settlement settlement) {
        Attached to = connectionOf(outcome);
        // A request that was out of order has been resent, and older clients take the settlement for another refusal.
        if (to == null || outcome.kind() == OutcomeKind.OUT_OF_ORDER) {
            return;
        }
        // A client that missed the provisional outcome may hold a different one, from an earlier leader.
        boolean isMissed = settlement == Settlement.CONFIRMED && outcome.position() <= to.missedPosition();
        to.sink().onOutcome(OutcomePublisher.settlement(outcome, isMissed ? Settlement.ABANDONED : settlement));
        unflushed.add(to.sink());
    }

    void flush() {
        if (!unflushed.isEmpty()) {
            unflushed.forEach(OutcomeSink::flush);
            unflushed.clear();
        }
        stream.flush();
    }

    /** Skips to {@code sequence} after a snapshot was restored. */
    void restart(long sequence, long chainDigest) {
        finalSequence = sequence;
        stream.onRestored(sequence, chainDigest);
    }

    void attach(long clientId, long sessionId, Owner sender, OutcomeSink sink) {
        sinks.attach(clientId, new Attached(sender, sessionId, NO_CORRELATION, sink, releasedPosition));
    }

    void attachOpening(long clientId, long correlationId, Owner sender, OutcomeSink sink) {
        sinks.attach(clientId, new Attached(sender, NO_SESSION, correlationId, sink, releasedPosition));
    }

    void detach(long[] clientIds, OutcomeSink sink) {
        for (long clientId : clientIds) {
            sinks.detach(clientId, sink);
        }
    }

    void announce(Leader leader) {
        sinks.all().forEach(sink -> sink.onLeaderChanged(leader));
    }

    /** The sequence of the last result that was released as final, or confirmed. */
    long finalSequence() {
        return finalSequence;
    }

    /** An instance contradicts this checkpoint. Under a leader of version 1.0, its results may have been streamed already. */
    void onContradicted(CheckpointAt checkpoint) {
        stream.onMismatch(checkpoint.sequence(), checkpoint.chainDigest());
    }

    void onChosen(Decisions.Choice choice) {
        stream.onChosen(choice);
    }

    long provisional() {
        return provisional;
    }

    long revoked() {
        return revoked;
    }
}
