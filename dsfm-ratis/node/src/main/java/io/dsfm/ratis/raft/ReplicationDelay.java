package io.dsfm.ratis.raft;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Delays replication at release level {@code local}, where results do not wait for followers. The leader sends entries
 * after releasing their results, and at most once per {@code timeouts.replication-pause}. Sending each entry
 * immediately would only delay its result.
 *
 * <p>Threading: any thread; one at a time between {@link #begin} and {@link #end}.
 *
 * <p>Failure: entries that are never flushed are sent with the next heartbeat.
 */
public final class ReplicationDelay {

    /** Sends every entry immediately. */
    public static final ReplicationDelay NONE = new ReplicationDelay(null);

    private final @Nullable Duration pause;
    private final List<Runnable> senders = new CopyOnWriteArrayList<>();
    private final AtomicLong urgent = new AtomicLong();
    private volatile @Nullable Thread holder;
    /** Whether {@link #flush} was called since {@link #begin}. */
    private volatile boolean isFlushed;
    /** Accessed only by the thread between {@link #begin} and {@link #end}. */
    private boolean isUrgent;

    private ReplicationDelay(@Nullable Duration pause) {
        this.pause = pause;
    }

    /** Sends to each follower at most once per {@code pause}. */
    public static ReplicationDelay every(Duration pause) {
        return new ReplicationDelay(pause);
    }

    /**
     * Holds back the entries that this thread appends from now on.
     *
     * @param urgently whether a result waits for followers, in which case the entries are sent at {@link #end}
     */
    public void begin(boolean urgently) {
        if (pause == null) {
            return;
        }
        isUrgent = urgently;
        isFlushed = false;
        holder = Thread.currentThread();
    }

    /**
     * Ends the append. The next {@link #flush} sends the entries. If they are urgent, or a flush came during the
     * append, this thread sends them instead.
     *
     * <p>The urgent count is raised only here, once the entry is in the log. If it were raised earlier, a concurrent
     * sender could consider the entry sent.
     */
    public void end() {
        if (holder == Thread.currentThread()) {
            boolean sends = isFlushed || isUrgent;
            if (isUrgent) {
                urgent.incrementAndGet();
            }
            holder = null;
            if (sends) {
                send();
            }
        }
    }

    /** Sends the held entries to each follower whose pause is over. */
    public void flush() {
        if (pause != null) {
            isFlushed = true;
            send();
        }
    }

    private void send() {
        senders.forEach(Runnable::run);
    }

    public boolean isHeld() {
        return holder == Thread.currentThread();
    }

    /** Whether new entries wait for outstanding replies and for the pause. */
    public boolean isPaced() {
        return pause != null;
    }

    public long pauseNanos() {
        return pause == null ? 0 : pause.toNanos();
    }

    /** The number of urgent entries so far. */
    public long urgent() {
        return urgent.get();
    }

    public void add(Runnable sender) {
        if (pause != null) {
            senders.add(sender);
        }
    }
}
