package io.dsfm.ratis.node.request;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.stored.tables.FrozenTables;
import io.dsfm.ratis.stored.tables.RowSource;
import io.dsfm.ratis.stored.tables.SnapshotRows;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.Freezable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens, serves and expires a leader's views. A view is frozen where a query would run, and is not read until its state
 * is committed, so that the result stream continues it at every release level.
 *
 * <p>Threading: any thread; non-blocking. Requests run on a few threads that exist only while they are needed.
 */
public final class TableViews {
    /** A view keeps old rows alive, so it ends after this long without a request. */
    public static final Duration IDLE = Duration.ofMinutes(2);

    private static final Duration AGE_MAX = Duration.ofHours(6);
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final long COMMIT_POLL_NANOS = 1_000_000;
    private static final int VIEWS_MAX = 32;
    private static final int THREADS = 4;
    private static final int COMPARISONS_MAX = 4;
    private static final byte[] EMPTY = {};

    private final Map<Long, View> views = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("tables"));
    private final Execution execution;
    private final Function<byte[], CompletableFuture<byte[]>> queries;
    private final Supplier<String> groupId;
    private final Path temporary;
    private final Duration idle;

    /** Creates the views; {@code queries} runs a linearizable query. */
    public TableViews(
            Execution execution,
            Function<byte[], CompletableFuture<byte[]>> queries,
            Supplier<String> groupId,
            Path temporary,
            Duration idle) {
        this.execution = execution;
        this.queries = queries;
        this.groupId = groupId;
        this.temporary = temporary;
        this.idle = idle;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Serves a request. The gateway bounds the number that wait. */
    public CompletableFuture<TablePage> read(TableRequest request) {
        return CompletableFuture.supplyAsync(() -> serve(request), threads);
    }

    private TablePage serve(TableRequest request) {
        boolean isTimers = request.getTable().equals(TableFormat.TIMERS);
        boolean isNew = request.getView() == 0 || isTimers;
        boolean isKept = request.getKeep() && !isTimers;
        View view = isNew ? new View() : views.get(request.getView());
        if (view == null) {
            throw failed("the view has expired, or the leader has changed; start again");
        }
        if (isNew && isKept && views.size() >= VIEWS_MAX) {
            throw failed("too many open views: limit=" + VIEWS_MAX + "; close some, or wait until they expire");
        }
        try {
            if (isNew) {
                view.open(request);
            }
            TablePage page = view.tables.join().read(request);
            view.usedNanos = System.nanoTime();
            if (isNew && isKept) {
                views.put(view.id, view);
                view.expire();
            }
            return page;
        } catch (IllegalArgumentException e) {
            throw new RefusedException(RefusalReason.INVALID, String.valueOf(e.getMessage()));
        } catch (IOException | CompletionException e) {
            throw failed(e.getMessage());
        } finally {
            if (!isKept || !views.containsKey(view.id)) {
                view.close();
            }
        }
    }

    private static RefusedException failed(@Nullable String why) {
        return new RefusedException(RefusalReason.FAILED, "cannot read the tables: " + why);
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.copy().orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RefusedException refused ? refused : failed(e.getMessage());
        }
    }

    private final class View {
        /** Exact as a JSON number. */
        final long id = ThreadLocalRandom.current().nextLong(1, 1L << 53);

        final long openedNanos = System.nanoTime();
        final CompletableFuture<FrozenTables> tables = new CompletableFuture<>();
        volatile long usedNanos;
        volatile long index;
        volatile Instance source;
        volatile long sourceRebuilds;

        void open(TableRequest request) {
            if (execution.mostAdvanced().provider().schema().length == 0) {
                throw new IllegalArgumentException("the application is not a service, so it has no tables");
            }
            await(queries.apply(EMPTY)); // confirms the leadership; no handler sees an empty query
            long truncations = execution.feed().truncations();
            await(execution.queries().readHere(EMPTY, (instance, replica) -> {
                try {
                    freeze(instance, replica, request);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return EMPTY;
            }));
            if (execution.queries().agreement().isRequired()) {
                requireAgreedState();
            }
            awaitCommit(truncations);
        }

        /** The rows come from one instance, so its state must be the agreed one. A busy instance may miss a comparison. */
        private void requireAgreedState() {
            for (int i = 0; i < COMPARISONS_MAX && source.isTrusted(); i++) {
                long agreed = await(execution.queries().agreement().stateDigest());
                boolean agrees = source.samples.contains(agreed)
                        || await(source.execute(replica -> source.samples.contains(agreed)));
                if (agrees && source.rebuilds() == sourceRebuilds) {
                    return;
                }
            }
            throw new RefusedException(
                    RefusalReason.BUSY, "the other instances did not confirm the state of the tables; retry the read");
        }

        /** Waits until the view's state is committed. A truncation since it was frozen may have removed that state. */
        private void awaitCommit(long truncationsAtFreeze) {
            while (true) {
                boolean isCommitted = execution.feed().committed().index() >= index;
                // Checked second: the committed entry may have replaced the view's.
                boolean isTruncated = execution.feed().truncations() != truncationsAtFreeze;
                boolean isOverdue = System.nanoTime() - openedNanos > WAIT.toNanos();
                if (isTruncated || isOverdue) {
                    throw new RefusedException(RefusalReason.NOT_LEADER, "the view's state was not committed");
                }
                if (isCommitted) {
                    return;
                }
                LockSupport.parkNanos(COMMIT_POLL_NANOS);
            }
        }

        private void freeze(Instance instance, Replica replica, TableRequest request) throws IOException {
            index = replica.lastIndex();
            source = instance;
            sourceRebuilds = instance.rebuilds();
            TablePage origin = FrozenTables.origin(replica)
                    .setView(id)
                    .setGroupIdentity(groupId.get())
                    .setSchema(ByteString.copyFrom(instance.provider().schema()))
                    .build();
            long[] timers = FrozenTables.timers(replica, request);
            RowSource rows = instance.profile().hasProgram() ? null : InstanceRows.open(instance, replica, id);
            if (rows == null && replica.machine() instanceof Freezable machine) { // a service allows several views
                Freezable.View frozen = machine.freeze();
                Daemons.start("tables-copy", () -> {
                    try {
                        tables.complete(
                                new FrozenTables(origin, timers, new SnapshotRows(temporary, frozen::writeSnapshot)));
                    } catch (IOException | RuntimeException | Error e) {
                        tables.completeExceptionally(e);
                    } finally {
                        frozen.release(); // and lets any thread release them
                    }
                });
            } else {
                RowSource source =
                        rows == null ? new SnapshotRows(temporary, out -> writeSnapshot(instance, replica, out)) : rows;
                tables.complete(new FrozenTables(origin, timers, source));
            }
        }

        /** Shows progress, so that a long copy is not taken for a hang. */
        private void writeSnapshot(Instance instance, Replica replica, OutputStream target) throws IOException {
            replica.machine().writeSnapshot(new FilterOutputStream(target) {
                @Override
                public void write(int value) throws IOException {
                    instance.onTaskStep();
                    target.write(value);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    instance.onTaskStep();
                    target.write(bytes, offset, length);
                }
            });
        }

        void expire() {
            long nowNanos = System.nanoTime();
            if (nowNanos - usedNanos > idle.toNanos() || nowNanos - openedNanos > AGE_MAX.toNanos()) {
                close();
            } else if (views.containsKey(id)) {
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, threads).execute(this::expire);
            }
        }

        /** Also frees a view that is frozen only after its request has failed. */
        void close() {
            views.remove(id);
            var unused = tables.thenAccept(frozen -> frozen.rows().close());
        }
    }
}
