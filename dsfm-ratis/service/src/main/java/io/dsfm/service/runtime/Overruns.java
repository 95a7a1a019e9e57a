package io.dsfm.service.runtime;

import io.dsfm.service.Service;
import io.dsfm.service.meter.Budget;
import io.dsfm.statemachine.Digest64;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses each call's budget. Using up a whole budget stops the service for seconds, so a caller that retries must not get
 * another one. For {@link #PERIOD} after an overrun, the same request gets a reduced budget. After a second overrun in
 * that time, so does every call of the method.
 *
 * <p>Determinism: overruns of inputs are rows of {@code $overruns}, and expire by log time. Those of queries are local.
 */
final class Overruns {

    static final Duration PERIOD = Duration.ofMinutes(5);

    /** A method's last overrun of the full budget. */
    private record Last(int version, boolean isRepeated, long timeNanos, long requestDigest) {

        static Last decode(byte[] row) {
            ByteBuffer in = ByteBuffer.wrap(row);
            return new Last(in.getInt(), in.get() != 0, in.getLong(), in.getLong());
        }

        byte[] encode() {
            return ByteBuffer.allocate(Integer.BYTES + 1 + 2 * Long.BYTES)
                    .putInt(version)
                    .put((byte) (isRepeated ? 1 : 0))
                    .putLong(timeNanos)
                    .putLong(requestDigest)
                    .array();
        }
    }

    private final Rows rows;
    private final TableSlot table;
    private final int version;
    private final Budget full;
    private final Budget reduced;
    private final Map<String, Last> ofQueries = new HashMap<>();

    Overruns(Rows rows, Service service) {
        this.rows = rows;
        this.table = rows.table("$overruns");
        this.version = service.version();
        this.full = Budget.of(service.steps(), service.memoryBytes());
        this.reduced = full.reduced();
    }

    Budget ofMigration() {
        return full.forMigration(
                rows.rowCounts().values().stream().mapToLong(Long::longValue).sum());
    }

    Budget ofInput(String method, byte[] request, long logNanos) {
        return table.rowCount() > 0 && isReduced(stored(method, logNanos), request) ? reduced : full;
    }

    Budget ofQuery(String method, byte[] request) {
        return !ofQueries.isEmpty() && isReduced(recent(ofQueries.get(method), System.nanoTime()), request)
                ? reduced
                : full;
    }

    boolean isFull(Budget budget) {
        return budget.equals(full);
    }

    /** Records an overrun in the current transaction, whose other writes have been undone. */
    void onInput(String method, byte[] request, long logNanos) {
        Last last = stored(method, logNanos);
        if (!isReduced(last, request)) {
            rows.put(table, key(method), new Last(version, last != null, logNanos, Digest64.of(request)).encode());
        }
    }

    void onQuery(String method, byte[] request) {
        long nowNanos = System.nanoTime();
        Last last = recent(ofQueries.get(method), nowNanos);
        if (!isReduced(last, request)) {
            ofQueries.put(method, new Last(version, last != null, nowNanos, Digest64.of(request)));
        }
    }

    private static boolean isReduced(@Nullable Last last, byte[] request) {
        return last != null && (last.isRepeated() || last.requestDigest() == Digest64.of(request));
    }

    private @Nullable Last stored(String method, long logNanos) {
        byte[] row = rows.get(table, key(method));
        Last last = row == null ? null : recent(Last.decode(row), logNanos);
        if (row != null && last == null) {
            rows.put(table, key(method), null);
        }
        return last;
    }

    private @Nullable Last recent(@Nullable Last last, long nowNanos) {
        return last != null && last.version() == version && nowNanos - last.timeNanos() < PERIOD.toNanos()
                ? last
                : null;
    }

    private static byte[] key(String method) {
        return method.getBytes(StandardCharsets.UTF_8);
    }
}
