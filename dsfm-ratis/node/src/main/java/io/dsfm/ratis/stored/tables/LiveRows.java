package io.dsfm.ratis.stored.tables;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.ServiceTables;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The current rows of a service in an offline replay. It puts a {@link StoreTap} between the machine and its store.
 *
 * <p>Threading: the machine's thread.
 */
public final class LiveRows {
    private static final int PAGE_ROWS = 256;

    /** Empty unless the machine is a service. */
    public final Map<String, TableInfo> tables = new TreeMap<>();

    private final Set<String> indexes = new HashSet<>();
    private final StateMachine machine;
    /** Null unless the machine is a service. */
    private final @Nullable Service service;

    private record Service(ServiceTables tables, TableLayout layout, TableFormat format, StoreTap tap) {}

    /** Returns {@code last} if it still shows this machine. A failed migration replaces the store but not the machine. */
    public static LiveRows of(@Nullable LiveRows last, StateMachine machine, StateMachineProvider build) {
        if (last != null && last.shows(machine)) {
            return last;
        }
        try {
            return new LiveRows(machine, build);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LiveRows(StateMachine machine, StateMachineProvider build) throws IOException {
        this.machine = machine;
        ServiceTables found = JarMachine.tables(machine);
        this.service = found == null ? null : attach(found, build);
    }

    private Service attach(ServiceTables serviceTables, StateMachineProvider build) throws IOException {
        TableLayout layout = serviceTables.layout();
        byte[] catalog = serviceTables.catalog();
        TableFormat format = ApiPorts.tableFormat(TablePage.newBuilder()
                .setCatalog(ByteString.copyFrom(catalog))
                .setSchema(ByteString.copyFrom(build.schema()))
                .build());
        for (TableLayout.Table table : layout.declaredTables(catalog)) {
            tables.put(table.name(), FrozenTables.describe(table));
            if (table.isIndex()) {
                indexes.add(table.name());
            }
        }
        StoreTap tap = serviceTables.intercept(build.specificationVersion(), store -> new StoreTap(store, layout));
        return new Service(serviceTables, layout, format, tap);
    }

    private boolean shows(StateMachine current) {
        boolean isStoreReplaced = service != null && service.tap.isClosed();
        return machine == current && !isStoreReplaced;
    }

    public static boolean isService(StateMachine machine) {
        return JarMachine.tables(machine) != null;
    }

    /** Whether the machine is a service. If not, it has no rows, no {@link #tap} and no {@link #format}. */
    public boolean isService() {
        return service != null;
    }

    private Service service() {
        if (service == null) {
            throw new IllegalStateException("the application is not a service: machine=" + machine);
        }
        return service;
    }

    public StoreTap tap() {
        return service().tap;
    }

    public TableFormat format() {
        return service().format;
    }

    TableLayout layout() {
        return service().layout;
    }

    Map<String, Long> rowCounts() {
        return service().tables.rowCounts();
    }

    /**
     * Runs the migration on rows that another version wrote, with chosen ids. The catalog changes, so this object is
     * outdated afterwards.
     */
    public List<TakenIds> migrate(int fromVersion, List<IntToLongFunction> choices) throws IOException {
        Transferable transferable = JarMachine.transferable(machine);
        tap().startWithoutChanges(choices);
        transferable.takeOver(fromVersion, transferable.state());
        return tap().stop().ids();
    }

    /** Adds the tables with the messages of the timers that are pending now. */
    public void addTimerTables() {
        for (String name : rowCounts().keySet()) {
            timerTable(name).ifPresent(table -> tables.put(name, table));
        }
    }

    private Optional<TableInfo> timerTable(String name) {
        return service == null
                ? Optional.empty()
                : service.layout.timerTable(name).map(FrozenTables::describe);
    }

    /** Returns a key and its row as JSON. Throws {@link IllegalArgumentException} if the table is unknown. */
    public String text(RowKey key, byte[] row) {
        String name = key.table();
        TableInfo table = timerTable(name).orElse(tables.get(name));
        if (table == null) {
            throw new IllegalArgumentException("no such table: table=" + name);
        }
        return format().key(table.getKeyType(), key.bytes()) + " " + format().row(table.getRowType(), row);
    }

    /** Whether a table holds the application's rows or pending timers, rather than an index or a counter. */
    public boolean isCompared(String table) {
        boolean hasApplicationRows = tables.containsKey(table) && !indexes.contains(table);
        return hasApplicationRows || timerTable(table).isPresent();
    }

    /** Returns the last id of {@code nextId}. */
    public long lastId() {
        return layout().lastId(tap().untapped());
    }

    /** Call it before a timer fires, so that {@link #timer} can describe it. */
    public void beforeTimer() {
        if (service != null) {
            service.tap.forgetTimerMessage();
        }
    }

    /** Describes the timer that has just fired. Its message is the first that the service has touched, to delete it. */
    public String timer(long id) {
        StoreTap.TimerMessage message = service == null ? null : service.tap.firstTimerMessage();
        if (message == null) {
            return "timer " + id;
        }
        return "timer " + id + " " + message.type() + " " + format().row(message.type(), message.bytes());
    }

    /** Returns a row as JSON. */
    public String json(String table, byte @Nullable [] row) {
        return row == null ? "null" : format().row(tables.get(table).getRowType(), row);
    }

    public byte @Nullable [] get(String table, byte[] key) {
        return tap().untapped().get(table, key);
    }

    /** Passes on each key with its row, in key order. */
    public void forEach(String table, BiConsumer<byte[], byte[]> reader) {
        List<RowStore.Row> page = page(table, new byte[0]);
        while (!page.isEmpty()) {
            page.forEach(row -> reader.accept(row.key(), row.value()));
            byte[] lastKey = page.get(page.size() - 1).key();
            byte[] successor = Arrays.copyOf(lastKey, lastKey.length + 1);
            page = page(table, successor);
        }
    }

    private List<RowStore.Row> page(String table, byte[] from) {
        return tap().untapped().scan(table, from, null, false, PAGE_ROWS);
    }
}
