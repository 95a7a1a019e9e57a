package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled timers, indexed by id and by deadline.
 *
 * <p>Invariants: {@code byId} and {@code byDeadline} hold the same timers; {@code digest} is the sum of their digests.
 */
public final class TimerTable implements Output.Timers {

    static final long NO_DEADLINE = Long.MAX_VALUE;

    public static final Timer NONE = new Timer(NO_DEADLINE, 0);

    public record Timer(long deadlineNanos, long timerId) {
        long digest() {
            return Digest64.append(Digest64.mix(deadlineNanos), timerId);
        }
    }

    private final UndoLog undo;
    private final Map<Long, Timer> byId = new HashMap<>();
    private final TreeSet<Timer> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Timer::deadlineNanos).thenComparingLong(Timer::timerId));
    private long digest;

    TimerTable(UndoLog undo) {
        this.undo = undo;
    }

    @Override
    public void schedule(long timerId, long deadlineNanos) {
        cancel(timerId);
        Timer timer = new Timer(deadlineNanos, timerId);
        add(timer);
        if (undo.isRecording()) {
            undo.record(() -> remove(timer));
        }
    }

    @Override
    public void cancel(long timerId) {
        Timer timer = byId.get(timerId);
        if (timer != null) {
            remove(timer);
            if (undo.isRecording()) {
                undo.record(() -> add(timer));
            }
        }
    }

    private void add(Timer timer) {
        byId.put(timer.timerId(), timer);
        byDeadline.add(timer);
        digest += timer.digest();
    }

    private void remove(Timer timer) {
        byId.remove(timer.timerId());
        byDeadline.remove(timer);
        digest -= timer.digest();
    }

    /** Removes and returns the earliest timer that is due at {@code nowNanos}, or null if none is. */
    public @Nullable Timer pollDue(long nowNanos) {
        if (byDeadline.isEmpty() || byDeadline.first().deadlineNanos() > nowNanos) {
            return null;
        }
        Timer timer = byDeadline.first();
        cancel(timer.timerId());
        return timer;
    }

    public Timer first() {
        return byDeadline.isEmpty() ? NONE : byDeadline.first();
    }

    public @Nullable Timer find(long timerId) {
        return byId.get(timerId);
    }

    boolean contains(long timerId) {
        return byId.containsKey(timerId);
    }

    long[] list(Timer from, int countMax) {
        LongStream.Builder found = LongStream.builder();
        Iterator<Timer> timers = byDeadline.tailSet(from).iterator(); // a stream would first count them all
        for (int i = 0; i < countMax && timers.hasNext(); i++) {
            Timer timer = timers.next();
            found.add(timer.deadlineNanos()).add(timer.timerId());
        }
        return found.build().toArray();
    }

    int size() {
        return byId.size();
    }

    long digest() {
        return digest;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(byDeadline.size());
        for (Timer timer : byDeadline) {
            out.writeLong(timer.deadlineNanos());
            out.writeLong(timer.timerId());
        }
    }

    void readFrom(DataInputStream in) throws IOException {
        byId.clear();
        byDeadline.clear();
        digest = 0;
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long deadlineNanos = in.readLong();
            schedule(in.readLong(), deadlineNanos);
        }
        if (byId.size() != count) {
            throw new IOException("corrupt timer table: count=" + count + ", timers=" + byId.size());
        }
    }
}
