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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current rows of a service in an offline replay. The machine takes over its own state, as in an upgrade, with this
 * class between it and its store. The service's classes {@code SharedState} and {@code StoreBridge} have the protocol,
 * which every version of that library speaks.
 *
 * <p>Threading: the machine's thread.
 */
@SuppressWarnings("unchecked") // The protocol fixes the types.
public final class LiveRows implements Function<Object[], Object> {
    static final int ROW_COUNTS = 3;
    static final int STORE = 5;

    private static final int CATALOG = 2;
    private static final int PAGE_ROWS = 256;

    /** Empty unless the machine is a service. */
    public final Map<String, TableInfo> tables = new TreeMap<>();

    private final StateMachine machine;
    private TableFormat format;
    private StoreTap tap;
    private boolean isClosed;
    private Supplier<String> timer;

    /** Returns {@code last} if it still shows this machine. A failed migration replaces the store but not the machine. */
    public static LiveRows of(@Nullable LiveRows last, StateMachine machine, StateMachineProvider build) {
        try {
            return last != null && last.machine == machine && !last.isClosed ? last : new LiveRows(machine, build);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LiveRows(StateMachine machine, StateMachineProvider build) throws IOException {
        this.machine = machine;
        if (isService(machine)) {
            List<?> parts = state(machine);
            ByteString catalog = ByteString.copyFrom((byte[]) parts.get(CATALOG));
            format = ApiPorts.tableFormat(TablePage.newBuilder()
                    .setCatalog(catalog)
                    .setSchema(ByteString.copyFrom(build.schema()))
                    .build());
            FrozenTables.declared(catalog).forEach(table -> tables.put(table.getName(), table.build()));
            Object given = ((Supplier<?>) parts.get(STORE)).get();
            tap = new StoreTap(
                    given instanceof LiveRows earlier ? earlier.tap.store : (Function<Object[], Object>) given);
            List<Object> state = new ArrayList<>(parts);
            state.set(STORE, (Supplier<?>) () -> this);
            JarMachine.transferable(machine).takeOver(build.specificationVersion(), state);
        }
    }

    public static boolean isService(StateMachine machine) {
        Transferable service = JarMachine.transferable(machine);
        return service != null && service.state() instanceof List<?> parts && parts.indexOf("dsfm-service/1") == 0;
    }

    /** Whether the machine is a service. If not, it has no rows and no {@link #tap}. */
    public boolean isService() {
        return tap != null;
    }

    static List<?> state(StateMachine service) {
        return (List<?>) JarMachine.transferable(service).state();
    }

    public StoreTap tap() {
        return tap;
    }

    /**
     * Runs the migration on rows that another version wrote, with chosen ids. The catalog changes, so this object is
     * outdated afterwards.
     */
    public List<TakenIds> migrate(int fromVersion, List<IntToLongFunction> choices) throws IOException {
        tap.startWithoutChanges(choices);
        JarMachine.transferable(machine).takeOver(fromVersion, state(machine));
        return tap.stop().ids();
    }

    /** Passes on a call of the machine. */
    @Override
    public Object apply(Object[] call) {
        Object result = tap.apply(call);
        isClosed |= call[0].equals("close");
        // A timer's first write deletes its message.
        if (timer == null
                && result instanceof byte[] message
                && call[1] instanceof String table
                && table.startsWith(FrozenTables.TIMER_PREFIX)) {
            String type = table.substring(FrozenTables.TIMER_PREFIX.length());
            timer = () -> " " + type + " " + format.row(type, message);
        }
        return result;
    }

    /** Adds the tables with the messages of the timers that are pending now. */
    public void addTimerTables() {
        for (String name : rowCounts().keySet()) {
            if (name.startsWith(FrozenTables.TIMER_PREFIX)) {
                tables.put(name, timerTable(name));
            }
        }
    }

    private static TableInfo timerTable(String name) {
        return TableInfo.newBuilder()
                .setName(name)
                .setKeyType("long")
                .setRowType(name.substring(FrozenTables.TIMER_PREFIX.length()))
                .build();
    }

    /** Returns a key and its row as JSON. Throws {@link IllegalArgumentException} if the table is unknown. */
    public String text(RowKey key, byte[] row) {
        String name = key.table();
        TableInfo table = name.startsWith(FrozenTables.TIMER_PREFIX) ? timerTable(name) : tables.get(name);
        if (table == null) {
            throw new IllegalArgumentException("no such table: table=" + name);
        }
        return format.key(table.getKeyType(), key.bytes()) + " " + format.row(table.getRowType(), row);
    }

    Map<String, Long> rowCounts() {
        return (Map<String, Long>) state(machine).get(ROW_COUNTS);
    }

    /** Whether a table holds the application's rows or pending timers, rather than an index or a counter. */
    public boolean isCompared(String table) {
        TableInfo declared = tables.get(table);
        return table.startsWith(FrozenTables.TIMER_PREFIX)
                || (declared != null && !declared.getRowType().equals("dsfm.IndexEntry"));
    }

    /** Returns the last id of {@code nextId}. */
    public long lastId() {
        return IdCounter.decode(get(IdCounter.TABLE, new byte[] {0}));
    }

    public void beforeTimer() {
        timer = null;
    }

    /** Describes the timer that has just fired. */
    public String timer(long id) {
        return "timer " + id + (timer == null ? "" : timer.get());
    }

    public TableFormat format() {
        return format;
    }

    /** Returns a row as JSON. */
    public String json(String table, byte @Nullable [] row) {
        return row == null ? "null" : format.row(tables.get(table).getRowType(), row);
    }

    public byte @Nullable [] get(String table, byte[] key) {
        return (byte[]) tap.store.apply(new Object[] {"get", table, key});
    }

    /** Passes on each key with its row, in key order. */
    public void forEach(String table, BiConsumer<byte[], byte[]> reader) {
        for (byte[] from = {}; from != null; ) {
            var page = (List<byte[]>) tap.store.apply(new Object[] {"scan", table, from, null, false, PAGE_ROWS});
            from = null;
            for (int i = 0; i < page.size(); i += 2) {
                reader.accept(page.get(i), page.get(i + 1));
                from = Arrays.copyOf(page.get(i), page.get(i).length + 1);
            }
        }
    }
}
