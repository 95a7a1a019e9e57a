package io.dsfm.ratis.client;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * All tables of a service, as they were after one committed input. A {@link ResultStream} from {@code sequence() + 1}
 * continues it without a gap. Needs the right {@code inspect}.
 *
 * <p>Threading: thread-safe. Methods and iterators block, so do not use them in a callback of the client.
 *
 * <p>Failure: {@link RefusedException}. The leader drops a view after two minutes without a read, and a leader change or
 * an activation may end it too. Open a new view then, and start again.
 */
public final class TableView implements AutoCloseable {
    private final Function<TableRequest, TablePage> node;
    private final TablePage description;

    /** A stored row. Decode it with the table's {@code Keys.decode} and the row type's {@code parseFrom}. */
    public record Row(byte[] key, byte[] value) {}

    /** Internal: opens a view on any source of pages. */
    public TableView(Function<TableRequest, TablePage> node) {
        this.node = node;
        this.description = node.apply(TableRequest.newBuilder().setKeep(true).build());
    }

    /** Opens a view that includes every result that any client has seen. The caller still owns the client. */
    public static TableView open(GroupClient client) {
        return new TableView(request -> {
            try {
                return client.readTables(request, null).join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof GroupClientException failure ? failure : e;
            }
        });
    }

    /** The last input that the view includes, or 0. */
    public long sequence() {
        return description.getSequence();
    }

    /** The group's id, for {@link StreamOptions.Builder#groupId}. */
    public String groupId() {
        return description.getGroupIdentity();
    }

    /** The names, types and sizes of the tables. */
    public List<TableInfo> tables() {
        return description.getTablesList();
    }

    /** Internal: includes the schema. */
    public TablePage description() {
        return description;
    }

    /** Returns a table's rows in key order. They are fetched page by page. */
    public Iterable<Row> rows(String table) {
        return rows(table, new byte[0]);
    }

    /** Returns the rows under a prefix from {@code Keys.encodePrefix}, or the row with a key from {@code Keys.encode}. */
    public Iterable<Row> rows(String table, byte[] prefix) {
        Function<ByteString, TablePage> fetch = from -> node.apply(request()
                .setKeep(true)
                .setTable(table)
                .setPrefix(ByteString.copyFrom(prefix))
                .setFrom(from)
                .build());
        UnaryOperator<TablePage> next = page -> page.getNext().isEmpty() ? null : fetch.apply(page.getNext());
        return () -> Stream.iterate(fetch.apply(ByteString.EMPTY), Objects::nonNull, next)
                .flatMap(page -> page.getRowsList().stream())
                .map(row -> new Row(row.getKey().toByteArray(), row.getValue().toByteArray()))
                .iterator();
    }

    /** Internal: reads one page of this view. */
    public TablePage read(TableRequest.Builder page) {
        return node.apply(page.setView(description.getView()).setKeep(true).build());
    }

    /** Lets the leader free the rows that only this view still needs. */
    @Override
    public void close() {
        try {
            var unused = node.apply(request().build());
        } catch (GroupClientException e) {
            // The view is gone, or will expire.
        }
    }

    private TableRequest.Builder request() {
        return TableRequest.newBuilder().setView(description.getView());
    }
}
