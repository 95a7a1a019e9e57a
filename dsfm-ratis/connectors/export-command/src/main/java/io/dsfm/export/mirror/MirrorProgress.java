package io.dsfm.export.mirror;

import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.LagTracker;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a mirrored group's {@link ExportStatus} and its outages, and logs them at a limited rate.
 *
 * <p>Threading: thread-safe.
 */
final class MirrorProgress {

    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    private static final long LOG_MILLIS = 10_000;

    /** What can fail, each on its own. */
    enum Part {
        TABLES,
        LEASE,
        GROUP
    }

    private record Outage(String problem, long sinceMillis) {}

    private final String label;
    private final Set<String> warnings = new HashSet<>();
    private final LagTracker lag = new LagTracker(nowMillis());
    private final Map<Part, Outage> outages = new EnumMap<>(Part.class);
    private long sequence;
    private long results;
    private long rows;
    private long errors;
    private long loggedMillis = nowMillis();
    private long loggedRows;
    private boolean hasSeenGroup;
    private boolean hasSeenDatabase;
    private boolean replacesGroup;

    /** Starts each log message with the label. */
    MirrorProgress(String label) {
        this.label = label;
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    synchronized ExportStatus status(Role role) {
        String problem =
                outages.values().stream().map(Outage::problem).findFirst().orElse("");
        Duration age = Duration.ofMillis(lag.millis(nowMillis()));
        return new ExportStatus(role, sequence, lag.results(), age, results, rows, errors, problem);
    }

    /** The group had no later sequence at that time, and its tables fit the selection. */
    synchronized void onHead(long newest, long askedMillis) {
        hasSeenGroup = true;
        lag.onHead(newest, askedMillis);
    }

    /** The database has confirmed its position. */
    synchronized void onPosition(long position) {
        hasSeenDatabase = true;
        sequence = position;
        lag.onPosition(position);
    }

    /** Notes whether the stored rows are those of another group, as after a restore. */
    synchronized void onCompared(boolean isOtherGroup) {
        replacesGroup = isOtherGroup;
    }

    synchronized boolean replacesGroup() {
        return replacesGroup;
    }

    synchronized void warnOnce(String warning) {
        if (warnings.add(warning)) {
            LOG.warn("{}{}", label, warning);
        }
    }

    synchronized void onCommitted(long from, long to) {
        results += Math.max(0, to - from);
        onPosition(to);
    }

    synchronized void onRows(int count) {
        rows += count;
        if (rows > loggedRows && nowMillis() - loggedMillis >= LOG_MILLIS) {
            LOG.info("{}mirroring: sequence={}, rowsWritten={}, lagResults={}", label, sequence, rows, lag.results());
            loggedMillis = nowMillis();
            loggedRows = rows;
        }
    }

    synchronized void onFailure(Part part, String problem) {
        Outage earlier = outages.get(part);
        outages.put(part, new Outage(label + problem, earlier == null ? nowMillis() : earlier.sinceMillis()));
        if (part != Part.GROUP) {
            errors++;
        }
        if (earlier == null || nowMillis() - loggedMillis >= LOG_MILLIS) {
            LOG.warn(
                    "{}{}; retrying: lagSeconds={}",
                    label,
                    problem,
                    TimeUnit.MILLISECONDS.toSeconds(lag.millis(nowMillis())));
            loggedMillis = nowMillis();
        }
    }

    synchronized void onWorks(Part part) {
        if (outages.remove(part) != null && outages.isEmpty()) {
            LOG.info("{}the sink and the group are available: sequence={}", label, sequence);
        }
    }

    /** Returns for how long the part has failed, or 0. */
    synchronized long outageMillis(Part part) {
        Outage outage = outages.get(part);
        return outage == null ? 0 : nowMillis() - outage.sinceMillis();
    }

    /** Whether both sides have fit the options, and the group has not failed since. */
    synchronized boolean canMirror() {
        return hasSeenDatabase && hasSeenGroup && !outages.containsKey(Part.GROUP);
    }
}
