package io.dsfm.ratis.support.thread;

import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;

/**
 * Tasks that an instance runs between entries, each once it has executed up to a given index.
 *
 * <p>Threading: any thread offers; the instance's thread runs the tasks.
 */
public final class TaskQueue {

    /** Once a turn has lasted this long, it takes no new task, so that a burst of queries does not keep entries waiting. */
    static final long TURN_NANOS = 1_000_000;

    private static final int WAITING_MAX = 65_536;
    private static final int TASKS_PER_TURN = 256;

    /** A task that is due once {@code index} has been executed. */
    private record Waiting(long index, Runnable task) {}

    private final MpscAtomicArrayQueue<Waiting> tasks = new MpscAtomicArrayQueue<>(WAITING_MAX);
    /** Dequeued, but not yet due. By index, so that a task for a later entry holds up no other. */
    private final NavigableMap<Long, Queue<Runnable>> notDue = new TreeMap<>();

    /** Returns false if the queue is full. */
    public boolean offer(long index, Runnable task) {
        return tasks.offer(new Waiting(index, task));
    }

    /** Runs a batch of the tasks that are due at {@code executedIndex}; returns whether there were any. */
    public boolean run(long executedIndex) {
        long startNanos = System.nanoTime();
        int done = 0;
        while (!notDue.isEmpty() && notDue.firstKey() <= executedIndex) {
            takeFirst().run();
            done++;
        }
        while (done == 0 || (done < TASKS_PER_TURN && System.nanoTime() - startNanos < TURN_NANOS)) {
            Waiting next = tasks.relaxedPoll();
            if (next == null) {
                break;
            }
            if (next.index() > executedIndex) {
                notDue.computeIfAbsent(next.index(), index -> new ArrayDeque<>())
                        .add(next.task());
            } else {
                next.task().run();
                done++;
            }
        }
        return done > 0;
    }

    /** Takes one task at a time, because another thread continues if this one is abandoned in the task. */
    private Runnable takeFirst() {
        Queue<Runnable> first = notDue.firstEntry().getValue();
        if (first.size() == 1) {
            notDue.pollFirstEntry();
        }
        return first.remove();
    }

    /** Whether no tasks are pending, due or not. */
    public boolean isEmpty() {
        return notDue.isEmpty() && tasks.isEmpty();
    }

    /** The number of tasks not yet dequeued. */
    public int size() {
        return tasks.size();
    }
}
