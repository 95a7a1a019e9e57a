package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one group, or of all shards as if they were one. The views must have the same schema, and the caller closes them.
 *
 * <p>Threading: not thread-safe.
 *
 * <p>Failure: {@link ReadException}.
 */
final class TableSet {

    /** A leader drops a view after two idle minutes, and a shard may have no rows in the range that is being read. */
    static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

    /** One group's view. {@code shard} is empty unless all shards are read. */
    record Source(String shard, TableView view) {}

    record Row(Source source, TableView.Row stored) {}

    /** A view has ended, or its group does not answer. */
    static final class ReadException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ReadException(Source source, GroupClientException cause) {
            super((source.shard.isEmpty() ? "" : source.shard + ": ") + cause.getMessage(), cause);
        }
    }

    private record Head(Row row, int rank, Iterator<TableView.Row> rest) {}

    private static final Comparator<Head> KEY_ORDER = Comparator.comparing(
                    (Head head) -> head.row.stored.key(), Arrays::compareUnsigned)
            .thenComparingInt(Head::rank);

    private final List<Source> sources;
    private final long keepAliveNanos;
    private long keptAliveNanos = System.nanoTime();

    TableSet(List<Source> sources, Duration keepAlive) {
        this.sources = sources;
        this.keepAliveNanos = keepAlive.toNanos();
    }

    /** Returns the number of views. */
    int size() {
        return sources.size();
    }

    /** Includes the schema. */
    TablePage description() {
        return sources.get(0).view.description();
    }

    /** Returns the sequence of the only view, or else that of each shard. */
    String sequences() {
        List<String> all = sources.stream()
                .map(source -> source.view.sequence() + (source.shard.isEmpty() ? "" : " of " + source.shard))
                .toList();
        return String.join(", ", all);
    }

    /** Returns the tables, with the sums of their sizes. */
    List<TableInfo> tables() {
        Map<String, TableInfo> tables = new LinkedHashMap<>();
        for (Source source : sources) {
            source.view.tables().forEach(table -> tables.merge(table.getName(), table, TableSet::sum));
        }
        return List.copyOf(tables.values());
    }

    private static TableInfo sum(TableInfo first, TableInfo second) {
        boolean isSizeKnown = first.getSizeBytes() >= 0 && second.getSizeBytes() >= 0;
        return first.toBuilder()
                .setRows(first.getRows() + second.getRows())
                .setSizeBytes(isSizeKnown ? first.getSizeBytes() + second.getSizeBytes() : -1)
                .setIncomplete(first.getIncomplete() || second.getIncomplete())
                .build();
    }

    /** Returns a table's rows under a prefix, in key order. A key that several shards have comes once for each. */
    Stream<Row> rows(String table, byte[] prefix) {
        Queue<Head> heads = new PriorityQueue<>(KEY_ORDER);
        for (int rank = 0; rank < sources.size(); rank++) {
            Source source = sources.get(rank);
            boolean hasTable = table.equals(TableFormat.TIMERS) // which no view lists
                    || source.view.tables().stream()
                            .anyMatch(info -> info.getName().equals(table));
            if (hasTable) {
                advance(source, rank, read(source, source.view.rows(table, prefix)::iterator), heads);
            }
        }
        return Stream.iterate(heads.poll(), Objects::nonNull, last -> next(last, heads))
                .map(Head::row);
    }

    private @Nullable Head next(Head last, Queue<Head> heads) {
        keepAlive();
        advance(last.row.source, last.rank, last.rest, heads);
        return heads.poll();
    }

    private static void advance(Source source, int rank, Iterator<TableView.Row> rows, Queue<Head> heads) {
        if (read(source, rows::hasNext)) {
            heads.add(new Head(new Row(source, rows.next()), rank, rows));
        }
    }

    private void keepAlive() {
        if (sources.size() > 1 && System.nanoTime() - keptAliveNanos >= keepAliveNanos) {
            sources.forEach(source -> read(source, () -> source.view.read(TableRequest.newBuilder())));
            keptAliveNanos = System.nanoTime();
        }
    }

    private static <T> T read(Source source, Supplier<T> request) {
        try {
            return request.get();
        } catch (GroupClientException e) {
            throw new ReadException(source, e);
        }
    }
}
