package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.proto.StopNotice;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The announcements by {@code dsfm safe-to-stop} that this node is about to be stopped. They change nothing but the
 * node's status, and end with its process.
 *
 * <p>Threading: any thread.
 */
public final class StopNotices {

    private static final long VALID_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int NOTICES_MAX = 64;

    /** When each notice arrived, by id, oldest first. */
    private final Map<Long, Long> notices = new LinkedHashMap<>();

    public synchronized void onNotice(StopNotice notice, long nowNanos) {
        notices.remove(notice.getNoticeId());
        if (!notice.getCancel()) {
            notices.put(notice.getNoticeId(), nowNanos);
        }
        if (notices.size() > NOTICES_MAX) {
            notices.remove(notices.keySet().iterator().next());
        }
    }

    public synchronized boolean isAnnounced(long nowNanos) {
        return notices.values().stream().anyMatch(sinceNanos -> nowNanos - sinceNanos < VALID_NANOS);
    }
}
