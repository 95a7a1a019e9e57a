package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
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

    private final GroupLink link;
    private final Sessions sessions;
    private final Loop loop;

    private volatile boolean isContradicted;

    ResultReader(GroupLink link, Sessions sessions, Loop loop) {
        this.link = link;
        this.sessions = sessions;
        this.loop = loop;
    }

    /** Whether the group has replaced results that were already delivered, so that report numbers mean something else. */
    boolean isContradicted() {
        return isContradicted;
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
            }
        }
    }

    private void read(ResultStream stream) throws InterruptedException {
        while (!link.isLost()) {
            StreamResult result = stream.take(POLL_INTERVAL);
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
            isContradicted = true;
            link.lose("traders may have got wrong reports, so reconcile their fills: " + end.getMessage());
            return;
        }
        LOG.warn("reopens the result stream: {}", end.getMessage());
        Thread.sleep(POLL_INTERVAL.toMillis());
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
