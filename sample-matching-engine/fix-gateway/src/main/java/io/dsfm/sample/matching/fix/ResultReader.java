package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.fix.PositionFile.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the reports in the result stream to their sessions, on a thread of its own. */
final class ResultReader {

    private static final Logger LOG = LoggerFactory.getLogger(ResultReader.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private final GroupLink link;
    private final Sessions sessions;
    private final Loop loop;
    private final PositionFile position;

    private volatile boolean isContradicted;

    ResultReader(GroupLink link, Sessions sessions, Loop loop, PositionFile position) {
        this.link = link;
        this.sessions = sessions;
        this.loop = loop;
        this.position = position;
    }

    /** Whether the group has replaced results that were already delivered, so that report numbers mean something else. */
    boolean isContradicted() {
        return isContradicted;
    }

    /** Ends the turn if results that the gateway has read were replaced while it had no stream. */
    private void checkHistory() throws InterruptedException {
        Position last = position.read();
        if (last == null || link.isLost()) {
            return;
        }
        try (ResultStream stream = link.resumeStream(last, EventType.FIX_REPORT)) {
            // A node compares the digest before it moves the stream. The renewals of the lease give it results to move
            // over.
            while (stream.nextSequence() == last.nextSequence() && !link.isLost()) {
                stream.take(CHECK_INTERVAL);
            }
        } catch (StreamEndedException e) {
            if (e.reason() == StreamEndedException.Reason.TOO_OLD) {
                LOG.warn(
                        "cannot check whether results were revoked since the gateway read them; if any were, reconcile the"
                                + " traders' fills: sequence={}, cause={}",
                        last.nextSequence() - 1,
                        e.getMessage());
            } else {
                onEnded(e);
            }
        }
    }

    /** Like {@link #checkHistory}, right after the lease was claimed. No earlier result can then follow the claim's. */
    void checkHistoryAtStart() throws InterruptedException {
        Position last = position.read();
        if (last != null && last.nextSequence() > link.lastSequence()) {
            onContradicted("the group has fewer results than the gateway has read: sequence=" + link.lastSequence()
                    + ", readSequence=" + (last.nextSequence() - 1));
        } else {
            checkHistory();
        }
    }

    /** Returns when the lease is lost. A gap in the stream only costs a query for each trader. */
    void run() throws InterruptedException {
        while (!link.isLost()) {
            try (ResultStream stream = link.openStream(
                    link.lastSequence(),
                    EventType.FIX_REPORT,
                    EventType.ACCEPTED,
                    EventType.OWN_FILL,
                    EventType.CANCELLED,
                    EventType.REPLACED,
                    EventType.REJECTED)) {
                loop.execute(() -> sessions.all().forEach(session -> session.reports.suspectMore()));
                read(stream);
            } catch (StreamEndedException e) {
                onEnded(e);
                checkHistory();
            }
        }
    }

    private void read(ResultStream stream) throws InterruptedException {
        while (!link.isLost()) {
            StreamResult result = stream.take(POLL_INTERVAL);
            Long chainDigest = stream.chainDigest();
            if (chainDigest != null && !link.isLost()) {
                position.write(new Position(stream.nextSequence(), chainDigest)); // before a trader can get a report
            }
            if (result != null && !result.events().isEmpty()) {
                loop.execute(() -> deliver(result));
            }
        }
    }

    private void onEnded(StreamEndedException end) throws InterruptedException {
        if (end.reason() == StreamEndedException.Reason.REFUSED) {
            throw Exit.MISCONFIGURED.halt("cannot report fills: " + end.getMessage());
        }
        if (end.reason() == StreamEndedException.Reason.CONTRADICTED) {
            onContradicted(String.valueOf(end.getMessage()));
            return;
        }
        LOG.warn("reopens the result stream: {}", end.getMessage());
        Thread.sleep(POLL_INTERVAL.toMillis());
    }

    private void onContradicted(String cause) {
        isContradicted = true;
        link.lose("traders may have got wrong reports, so reconcile their fills: " + cause);
    }

    /** Each event about an order leads to a report. If a trader has fewer reports than that, the rest did not fit. */
    private void deliver(StreamResult result) {
        Map<FixSession, Integer> missingReports = new LinkedHashMap<>();
        for (StreamResult.Event event : result.events()) {
            FixSession session = sessions.of(GroupLink.ownerOf(event));
            if (session == null) {
                continue;
            }
            boolean isReport = event.type() == EventType.FIX_REPORT.code();
            missingReports.merge(session, isReport ? -1 : 1, Integer::sum);
            if (isReport) {
                var report = (Event.FixReport) Event.decode(event.type(), ByteBuffer.wrap(event.payload()));
                session.reports.onReport(report.number(), report.text());
            }
        }
        missingReports.forEach((session, missing) -> {
            if (missing > 0) {
                session.reports.suspectMore();
            }
            session.reports.send();
        });
    }
}
