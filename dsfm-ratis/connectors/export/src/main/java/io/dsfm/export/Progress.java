package io.dsfm.export;

import io.dsfm.export.ExportStatus.Role;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link ExportStatus}, and logs progress and outages at a limited rate.
 *
 * <p>Threading: thread-safe.
 */
final class Progress {

    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

    private static final long LOG_MILLIS = 10_000;
    /** A group that is without a leader for less than this is only failing over. */
    private static final long OUTAGE_MILLIS = 3_000;
    /** A call to the sink that takes longer than this, and than the lease, is an outage. */
    private static final long CALL_MILLIS = 5_000;
    /** How long an active exporter may wait for results that the group is known to have. */
    private static final long STARVED_MILLIS = 10_000;

    private final Feed feed;
    private final long callMillisMax;
    private final LagTracker lag;
    private Role role = Role.CONNECTING;
    private long sequence;
    private long results;
    private long events;
    private long errors;
    private String sinkProblem = "";
    private String groupProblem = "";
    private long leaderMillis;
    private long loggedMillis;
    private long loggedResults;
    private boolean isProblemLogged;

    /** When the current call to the sink began; null between calls. */
    private volatile @Nullable Long callMillis;
    /** When the exporter last wrote results, or had none to write. */
    private long servedMillis;

    interface Call {
        Checkpoint run() throws SinkException;
    }

    Progress(Feed feed, long leaseMillis) {
        this.feed = feed;
        this.callMillisMax = Math.max(CALL_MILLIS, leaseMillis);
        this.leaderMillis = feed.millis();
        this.loggedMillis = leaderMillis;
        this.lag = new LagTracker(leaderMillis);
    }

    synchronized ExportStatus status() {
        Duration age = Duration.ofMillis(lag.millis(feed.millis()));
        return new ExportStatus(role, sequence, lag.results(), age, results, events, errors, problem());
    }

    /** Makes the call. While it is overdue, the status reports an outage, even if the sink has no timeout. */
    Checkpoint await(Call call) throws SinkException {
        long startMillis = feed.millis();
        callMillis = startMillis;
        try {
            Checkpoint answer = call.run();
            if (feed.millis() - startMillis > callMillisMax) {
                LOG.warn("the sink was slow to answer: millis={}", feed.millis() - startMillis);
            }
            return answer;
        } finally {
            callMillis = null;
        }
    }

    synchronized void onRole(Role next) {
        role = next;
        servedMillis = feed.millis();
    }

    /** Takes the nodes' answers, and the reason to doubt that they have the exported history, if there is one. */
    synchronized void onGroup(GroupView group, String doubt) {
        NodeView newest = group.mostAdvanced();
        if (role != Role.ACTIVE || sequence == 0 || lag.results() == 0) {
            servedMillis = feed.millis();
        }
        if (!doubt.isEmpty()) {
            groupProblem = doubt;
        } else if (newest != null && group.hasLeader()) {
            leaderMillis = feed.millis();
            groupProblem = leaderMillis - servedMillis < STARVED_MILLIS
                    ? ""
                    : "the group does not send its next result: sequence=" + (sequence + 1);
            lag.onHead(newest.sequence(), leaderMillis);
        } else if (feed.millis() - leaderMillis >= OUTAGE_MILLIS) {
            groupProblem = group.nodes().isEmpty()
                    ? "no node of the group is reachable: " + feed.lastFailure()
                    : "the group has no leader";
        }
    }

    /**
     * The sink has confirmed its position.
     *
     * @param done the position or, before the first result, the sequence before the configured start
     */
    synchronized void onPosition(long position, long done) {
        sequence = position;
        lag.onPosition(done);
    }

    synchronized void onWritten(List<StreamResult> batch) {
        servedMillis = feed.millis();
        results += batch.size();
        batch.forEach(result -> events += result.events().size());
        long logMillis =
                TimeUnit.NANOSECONDS.toMillis(batch.get(batch.size() - 1).timestampNanos());
        lag.onWritten(feed.millis() - Math.max(0, feed.epochMillis() - logMillis));
    }

    synchronized void onSinkError(String problem) {
        errors++;
        onSinkProblem(problem);
    }

    synchronized void onSinkProblem(String problem) {
        sinkProblem = problem;
    }

    synchronized void onSinkWorks() {
        sinkProblem = "";
    }

    /** Logs the start and the end of an outage immediately, and otherwise at most one line per interval. */
    void log() {
        ExportStatus status = status();
        long nowMillis = feed.millis();
        boolean hasProblem = !status.problem().isEmpty();
        boolean isDue = nowMillis - loggedMillis >= LOG_MILLIS;
        if (hasProblem && (isDue || !isProblemLogged)) {
            LOG.warn(
                    "{}; retrying: lagSeconds={}",
                    status.problem(),
                    status.lag().toSeconds());
        } else if (!hasProblem && isProblemLogged) {
            LOG.info("the sink and the group are available: sequence={}", status.sequence());
        } else if (isDue && status.results() > loggedResults) {
            LOG.info(
                    "exported: sequence={}, events={}, lagResults={}, lagSeconds={}",
                    status.sequence(),
                    status.events(),
                    status.lagResults(),
                    status.lag().toSeconds());
            loggedResults = status.results();
        } else {
            return;
        }
        isProblemLogged = hasProblem;
        loggedMillis = nowMillis;
    }

    private String problem() {
        Long startMillis = callMillis;
        if (sinkProblem.isEmpty() && startMillis != null && feed.millis() - startMillis > callMillisMax) {
            return "the sink does not answer: millis=" + (feed.millis() - startMillis);
        }
        return sinkProblem.isEmpty() ? groupProblem : sinkProblem;
    }
}
