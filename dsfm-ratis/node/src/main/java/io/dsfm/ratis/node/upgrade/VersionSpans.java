package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionSpan;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which application version executed which committed entries, as far as this node has seen them. A result does not name
 * its version, but it has an index.
 *
 * <p>Stored spans count only up to the snapshot with which the node starts. The rest is learned again from the log.
 *
 * <p>Threading: Ratis's apply thread reports entries and snapshots; any thread may read.
 */
public final class VersionSpans {

    public static final int UNKNOWN = 0;

    private static final long NOT_STARTED = -1;

    /** The version from each index on. */
    private final NavigableMap<Long, Integer> spans = new TreeMap<>();

    private final Set<Integer> executed = new HashSet<>();
    private final int dataVersion;

    /** Whether the log's first version is only assumed to be that of the data, because no marker has named it yet. */
    private boolean isAssumed;

    private long throughIndex = NOT_STARTED;

    VersionSpans(List<VersionSpan> stored, int dataVersion) {
        this.dataVersion = dataVersion;
        stored.forEach(span -> spans.put(span.getFirstIndex(), span.getVersion()));
    }

    /** The log continues after a snapshot that this version wrote. */
    public synchronized void onSnapshot(long index, int version) {
        spans.tailMap(index, false).clear();
        if (throughIndex == NOT_STARTED) {
            Map.Entry<Long, Integer> last = spans.lastEntry();
            if (last != null && last.getValue() != version) {
                spans.put(last.getKey(), UNKNOWN); // the end of this span was never stored
            }
        } else if (throughIndex < index) {
            begin(throughIndex + 1, UNKNOWN);
        }
        isAssumed = false;
        begin(index + 1, version);
        throughIndex = index;
    }

    /** The next entry is committed, with the version marker that it holds. */
    public synchronized void onApplied(long index, @Nullable Input marker) {
        if (throughIndex == NOT_STARTED) {
            startWith(dataVersion);
            isAssumed = true;
        }
        if (marker instanceof Input.Running running) {
            confirm(running.version());
            begin(index, running.version());
        } else if (marker instanceof Input.Activate activate) {
            confirm(activate.from());
            begin(index, UNKNOWN); // the entry has no results, and the next marker says whether it took effect
        }
        throughIndex = index;
    }

    private void confirm(int version) {
        if (isAssumed) {
            isAssumed = false;
            startWith(version);
        }
    }

    private void startWith(int version) {
        spans.clear();
        executed.clear();
        begin(0, version);
    }

    private void begin(long index, int version) {
        if (spans.isEmpty() || spans.lastEntry().getValue() != version) {
            spans.put(index, version);
        }
        if (version != UNKNOWN) {
            executed.add(version);
        }
    }

    /** The versions that the log has named since the node started. */
    synchronized Set<Integer> executed() {
        return Set.copyOf(executed);
    }

    /** The versions of the entries after an index. */
    synchronized Set<Integer> after(long index) {
        Long first = spans.floorKey(index + 1);
        return Set.copyOf(spans.tailMap(first == null ? 0 : first).values());
    }

    /** The version that executed an entry, or {@link #UNKNOWN}. */
    public synchronized int at(long index) {
        Map.Entry<Long, Integer> span = spans.floorEntry(index);
        return span == null || index > throughIndex ? UNKNOWN : span.getValue();
    }

    /** Whether a version other than this one has, or may have, executed entries. */
    public synchronized boolean hasOtherThan(int version) {
        return !spans.isEmpty() && spans.firstKey() > 0
                || spans.values().stream().anyMatch(each -> each != version);
    }

    synchronized VersionHistory.Builder describe() {
        VersionHistory.Builder history = VersionHistory.newBuilder().setThroughIndex(Math.max(0, throughIndex));
        spans.forEach((index, version) ->
                history.addSpans(VersionSpan.newBuilder().setFirstIndex(index).setVersion(version)));
        return history;
    }
}
