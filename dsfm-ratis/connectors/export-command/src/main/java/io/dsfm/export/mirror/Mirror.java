package io.dsfm.export.mirror;

import io.dsfm.export.ExportException;
import io.dsfm.export.ExportException.Reason;
import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.JdbcSink;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps PostgreSQL tables equal to a service's tables, until it is stopped. It runs one {@link LeaseKeeper}, and a
 * {@link GroupMirror} on a thread for each source, so that a shard that is down or copying delays no other.
 *
 * <p>Threading: one thread calls {@link #run}. Any thread may call the other methods.
 */
public final class Mirror {

    /** More shards take turns, since PostgreSQL allows only 100 connections by default. */
    private static final int CONNECTIONS_MAX = 16;

    private static final long POLL_MILLIS = 200;

    /** A shard that is down must not delay the release of the lease. The successor ends any open transaction. */
    private static final long STOP_MILLIS = 3_000;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final BlockingQueue<Database> databases = new ArrayBlockingQueue<>(CONNECTIONS_MAX, true);
    private final List<GroupMirror> groups = new ArrayList<>();
    private final LeaseKeeper lease;

    /** By the name of the position. */
    private final Map<String, MirrorProgress> progress = new LinkedHashMap<>();

    /** The first failure that has ended a group's thread. */
    private final AtomicReference<@Nullable Throwable> groupFailure = new AtomicReference<>();

    /**
     * Creates a mirror without connecting. Throws {@link IllegalArgumentException} for an invalid name.
     *
     * @param sources one group, or all shards of a map
     * @param password returns the text to remove from the driver's messages
     */
    public Mirror(
            List<Source> sources,
            JdbcSink.Connector connector,
            Supplier<String> password,
            String name,
            Selection selection) {
        String id = UUID.randomUUID().toString();
        JdbcSink leaseSink = JdbcSink.builder(connector)
                .name(name)
                .redactCurrent(password)
                .readModel(LeaseKeeper.MODEL, (connection, results) -> {});
        sources.forEach(source -> progress.put(source.positionName(name), new MirrorProgress(source.label())));
        lease = new LeaseKeeper(
                leaseSink, id, List.copyOf(progress.values()), finished, LeaseKeeper.RESIGNATION_MILLIS);
        GroupMirror.Shared shared = new GroupMirror.Shared(name, id, selection, lease, databases, stopped);
        AtomicReference<Origin> firstShard = new AtomicReference<>(Origin.UNKNOWN);
        Set<String> transactions = ConcurrentHashMap.newKeySet();
        for (Source source : sources) {
            MirrorProgress own = progress.get(source.positionName(name));
            GroupViews views = new GroupViews(source, new SourceIdentity(source, firstShard), selection, own);
            groups.add(new GroupMirror(shared, views, own));
            if (databases.size() < CONNECTIONS_MAX) {
                databases.add(new Database(connector, password, source.sharesTables(), transactions));
            }
        }
    }

    /**
     * Mirrors until {@link #stop} is called.
     *
     * @throws ExportException if the mirror cannot continue without an operator
     */
    public void run() throws ExportException, InterruptedException {
        Thread keeper = start("dsfm-mirror-lease", lease);
        List<Thread> writers = groups.stream()
                .map(group -> start("dsfm-mirror", () -> runGroup(group)))
                .toList();
        try {
            while (!stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                rethrow(lease.failure());
            }
            rethrow(groupFailure.get());
        } finally {
            stop();
            long endMillis = MirrorProgress.nowMillis() + STOP_MILLIS;
            for (Thread writer : writers) {
                writer.join(Math.max(1, endMillis - MirrorProgress.nowMillis()));
            }
            List<Database> idle = new ArrayList<>();
            databases.drainTo(idle);
            idle.forEach(Database::disconnect);
            finished.countDown(); // last, so that a successor finds no lock
            keeper.join();
        }
    }

    private static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void runGroup(GroupMirror group) {
        try {
            group.run();
        } catch (ExportException | InterruptedException | RuntimeException | Error e) {
            groupFailure.compareAndSet(null, e);
            stop();
        }
    }

    /** Makes {@link #run} roll back, give up the lease and return. Does not wait for that. */
    public void stop() {
        stopped.countDown();
    }

    /** Whether the mirror has reached both the database and a group. */
    public boolean hasStarted() {
        return lease.role() != Role.CONNECTING;
    }

    /** Returns the state of each source, by the name of its sink. Its events are the rows that this exporter has written. */
    public Map<String, ExportStatus> status() {
        Map<String, ExportStatus> all = new LinkedHashMap<>();
        progress.forEach((name, group) -> all.put("dsfm_mirror/" + name, group.status(lease.role())));
        return all;
    }

    private static void rethrow(@Nullable Throwable failure) throws ExportException {
        if (failure instanceof ExportException known) {
            throw known;
        }
        if (failure instanceof SinkException) {
            throw new ExportException(Reason.SINK, String.valueOf(failure.getMessage()), failure);
        }
        if (failure != null) {
            throw new IllegalStateException("a thread of the mirror failed", failure);
        }
    }
}
