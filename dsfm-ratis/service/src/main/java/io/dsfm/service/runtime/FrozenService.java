package io.dsfm.service.runtime;

import io.dsfm.service.guard.CallGuard;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers one query from a frozen view. It creates its own service object, so no object is ever called by two threads.
 *
 * <p>Threading: created on the machine's thread. Any one thread calls {@link #query}, and another may call the rest.
 */
final class FrozenService {

    private final Definition definition;
    /** The machine's, so that the rate limit of its log covers all queries. */
    private final Failures failures;

    private final CallMeter meter;
    private final CallGuard guard;
    private final Map<String, Long> rowCounts;
    private final long digest;
    private final View view;
    private volatile boolean isCancelled;

    FrozenService(Definition definition, Dispatcher origin, CallMeter meter) {
        this.meter = meter;
        this.definition = definition;
        this.failures = origin.failures;
        this.guard = CallGuard.besideInputs(definition.service().memoryBytes());
        this.rowCounts = origin.rows.rowCounts();
        this.digest = origin.rows.digest();
        this.view = origin.rows.freeze();
    }

    byte[] query(String caller, ByteBuffer query) {
        Store store = new ReadOnly(view);
        Rows rows = new Rows(() -> store, store, rowCounts, digest);
        return new Dispatcher(definition, rows, guard, meter).query(caller, query, this::onFailure);
    }

    private void onFailure(String method, Throwable cause) {
        if (!isCancelled) {
            failures.logFailedQuery(method, cause);
        }
    }

    boolean watch() {
        return guard.watch();
    }

    void abort() {
        guard.abort();
    }

    void cancel() {
        isCancelled = true;
        meter.reportTo(null);
        guard.abort();
    }

    void close() {
        view.close();
    }

    private record ReadOnly(View view) implements Store {

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return view.get(table, key);
        }

        @Override
        public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            return view.scan(table, from, end, isDescending, rowsMax);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            throw new UnsupportedOperationException("a frozen view cannot be written: table=" + table);
        }

        @Override
        public View freeze() {
            throw new UnsupportedOperationException("a frozen view cannot be frozen again");
        }

        @Override
        public void close() {
            view.close();
        }
    }
}
