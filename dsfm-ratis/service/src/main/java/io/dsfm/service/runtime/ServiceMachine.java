package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Keys;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.guard.CallGuard;
import io.dsfm.service.runtime.SnapshotFormat.Summary;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.Changes;
import io.dsfm.service.schema.Schema.TableType;
import io.dsfm.service.store.Checkpoint;
import io.dsfm.service.store.Engine;
import io.dsfm.service.store.Store;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An instance of a service. A restore or takeover builds new rows and a new service object, and switches to them only if
 * everything has succeeded.
 *
 * <p>Threading: as {@link StateMachine}.
 */
@SuppressWarnings("deprecation") // a 1.0 node could not load this class if it implemented MachineInternals
public final class ServiceMachine implements StateMachine, Revertible, Freezable, Transferable, AutoCloseable {

    private final Definition definition;
    private final Engine engine;
    private final Map<String, String> settings;
    private final Supplier<Store> stores;
    private final OpenViews views = new OpenViews();
    private final CallMeter meter = new CallMeter();
    private final CallGuard guard;
    private Dispatcher dispatcher;
    private byte[] catalog;
    /** The last catalog that was checked, and its successor. Results wait for a takeover, but not for its plan. */
    private byte[] checkedCatalog;

    private byte[] evolvedCatalog;

    ServiceMachine(Definition definition, Engine engine, Map<String, String> settings) {
        this.definition = definition;
        this.engine = engine;
        this.settings = settings;
        this.stores = () -> engine.create(settings);
        this.guard = new CallGuard(definition.service().memoryBytes());
        this.catalog = definition.firstCatalog();
        this.checkedCatalog = catalog;
        this.evolvedCatalog = catalog;
        Rows rows = new Rows(stores);
        rows.journal = new WriteJournal();
        try {
            this.dispatcher = new Dispatcher(definition, rows, guard, meter);
            dispatcher.indexes.onActivated(definition.service().version());
        } catch (RuntimeException | Error e) {
            rows.close();
            throw e;
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        dispatcher.execute(context, input, outputs);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        dispatcher.onTimer(context, timerId, outputs);
    }

    @Override
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        dispatcher.failInput(context, input, outputs);
    }

    @Override
    public void failTimer(InputContext context, long timerId, Outputs outputs) {
        dispatcher.failTimer(context, timerId, outputs);
    }

    @Override
    public boolean watchCall() {
        return guard.watch();
    }

    @Override
    public void abortCall() {
        guard.abort();
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return query("", query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return dispatcher.query(caller, query, dispatcher.failures::logFailedQuery);
    }

    @Override
    public byte @Nullable [] tryQuery(String caller, ByteBuffer query) {
        return guard.withinBudget(() -> query(caller, query));
    }

    /** Freezes the state for a query that {@link #tryQuery} has declined. */
    FrozenService freezeForQuery() {
        return new FrozenService(definition, dispatcher, meter.copy());
    }

    /** Answers a query, and passes a handler's unexpected exception to {@code onFailure} instead of logging it. */
    public byte[] query(String caller, ByteBuffer query, Consumer<Throwable> onFailure) {
        return dispatcher.query(caller, query, (method, cause) -> onFailure.accept(cause));
    }

    /** No node calls this for a service. {@code dsfm dev} does, after an edit that may have changed the schema or an index. */
    @Override
    public void onActiveVersion(int version) {
        if (Arrays.equals(catalog, checkedCatalog)) { // otherwise, a migration has already updated it
            catalog = evolvedCatalog;
        }
        dispatcher.indexes.onActivated(version);
    }

    @Override
    public void onHistoryLost(long idFloor) {
        dispatcher.system.raiseIds(idFloor);
        dispatcher.pairs.onHistoryLost(idFloor);
    }

    @Override
    public boolean hasBackgroundWork() {
        return !dispatcher.indexes.steps().isEmpty();
    }

    @Override
    public byte[] readTables(ByteBuffer request) {
        return views.serve(request, rows(), catalog);
    }

    @Override
    public <T> Optional<T> internalCapability(Class<T> type) {
        // Newest last, because an older node cannot load the classes of later capabilities.
        return MachineMeter.find(meter, type)
                .or(() -> MachineTables.find(this, type))
                .or(() -> MachineFiles.find(this, type))
                .or(() -> MachineQueries.find(this, type));
    }

    @Override
    public long digest() {
        return rows().digest();
    }

    @Override
    public void mark(long point) {
        rows().mark(point);
    }

    @Override
    public void revertTo(long point) {
        rows().revertTo(point);
    }

    @Override
    public void forgetBefore(long point) {
        rows().forgetBefore(point);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        SnapshotFormat.write(summary(), rows().current(), out);
    }

    @Override
    public View freeze() {
        Summary summary = summary();
        var frozen = rows().freeze();
        return new View() {
            @Override
            public void writeSnapshot(OutputStream out) throws IOException {
                SnapshotFormat.write(summary, frozen, out);
            }

            @Override
            public void release() {
                frozen.close();
            }
        };
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        restoreSnapshot(definition.service().version(), in);
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        Rows rows = new Rows(stores);
        try {
            byte[] next = SnapshotFormat.read(in, rows, stored -> evolve(specificationVersion, stored));
            requireHandlers(rows.rowCounts());
            rows.journal = new WriteJournal();
            switchTo(rows, specificationVersion, next);
        } finally {
            closeUnlessCurrent(rows);
        }
    }

    @Override
    public Object state() {
        return sharedState().export();
    }

    SharedState sharedState() {
        Rows rows = rows();
        Map<String, Long> sizesBytes = rows.rowCounts();
        sizesBytes.replaceAll((name, count) -> rows.table(name).sizeBytes);
        return new SharedState(
                engine.name(), summary(), () -> StoreBridge.export(rows.giveAway()), sizesBytes, rows::giveAwayJournal);
    }

    @Override
    public Takeover plan(int version, Object state) throws IOException {
        SharedState shared = SharedState.from(state);
        if (shared == null) {
            return Takeover.UNSUPPORTED;
        }
        evolve(version, shared.summary().catalog());
        requireHandlers(shared.summary().rowCounts());
        if (!shared.engine().equals(engine.name())) {
            return Takeover.UNSUPPORTED;
        }
        return isOwn(version) || definition.handlers().migration() == null ? Takeover.INSTANT : Takeover.MIGRATION;
    }

    @Override
    public void takeOver(int version, Object state) throws IOException {
        SharedState shared = SharedState.from(state);
        if (shared == null || plan(version, state) == Takeover.UNSUPPORTED) {
            throw new IOException(
                    "the state is not that of a service on the same storage engine: engine=" + engine.name());
        }
        byte[] next = evolve(version, shared.summary().catalog());
        WriteJournal journal = WriteJournal.from(shared.journal().get());
        continueOn(
                StoreBridge.importStore(shared.store().get()),
                journal,
                shared.summary(),
                shared.sizesBytes(),
                version,
                next);
    }

    /** As {@link Store#checkpoint}. */
    @Nullable
    Checkpoint checkpoint() {
        return rows().checkpoint();
    }

    /** Continues from a checkpoint that this version of the service has taken. */
    void reopen(Summary summary, Map<String, Long> sizesBytes, InputStream description) throws IOException {
        int version = definition.service().version();
        byte[] next = evolve(version, summary.catalog());
        requireHandlers(summary.rowCounts());
        continueOn(engine.reopen(settings, description), new WriteJournal(), summary, sizesBytes, version, next);
    }

    private void continueOn(
            Store store,
            WriteJournal journal,
            Summary summary,
            Map<String, Long> sizesBytes,
            int fromVersion,
            byte[] nextCatalog)
            throws IOException {
        Rows rows = new Rows(stores, store, summary.rowCounts(), summary.digest());
        rows.journal = journal;
        sizesBytes.forEach((name, sizeBytes) -> rows.table(name).sizeBytes = sizeBytes);
        try {
            switchTo(rows, fromVersion, nextCatalog);
        } finally {
            closeUnlessCurrent(rows);
        }
    }

    @Override
    public List<String> warnings(Object state) {
        SharedState shared = SharedState.from(state);
        Map<String, Long> rowCounts =
                shared == null ? Map.of() : shared.summary().rowCounts();
        return rowCounts.entrySet().stream()
                .filter(table -> isAbandoned(table.getKey(), rowCounts))
                .map(table -> Changes.abandoned(table.getKey(), "its rows (" + table.getValue() + ")"))
                .toList();
    }

    /** An index that this version does not declare is not abandoned, because background steps remove it. */
    private boolean isAbandoned(String table, Map<String, Long> rowCounts) {
        boolean isIndex = rowCounts.containsKey(IndexRows.STATUS_PREFIX + table);
        return !SystemTables.isSystem(table) && !isIndex && !definition.schema().hasTable(table);
    }

    @Override
    public void close() {
        views.close();
        rows().close();
    }

    /** The current service object, for a test kit. */
    public Object service() {
        return dispatcher.service;
    }

    /**
     * For a test kit: makes {@code isLocal} false for half of all keys, so that handlers send calls to their own group.
     * Later kits call it by name on a previous build.
     */
    public void pretendToBeShard() {
        dispatcher.founding.pretendsToBeShard = true;
    }

    /**
     * Gives a test read-only access to the declared tables. A table from it is valid on the thread that opened it, until
     * the next restore or takeover.
     */
    public State reader() {
        return new State() {
            @Override
            public <K, V extends Message> Table<K, V> table(String name, Keys<K> keys, V prototype) {
                Access access = new Access();
                access.enter(Access.Phase.QUERY);
                StoredTable<K, V> table = new StoredTable<>(rows(), access, name, keys, prototype);
                if (!definition.schema().tables().contains(table.type())) {
                    throw new IllegalArgumentException("the service declares no such table: table="
                            + describe(table.type()) + ", accepted: "
                            + definition.schema().tables().stream()
                                    .map(ServiceMachine::describe)
                                    .toList());
                }
                return table;
            }
        };
    }

    private static String describe(TableType type) {
        return type.name() + "<" + type.keyType() + ", " + type.row().getFullName() + ">";
    }

    private Rows rows() {
        return dispatcher.rows;
    }

    private Summary summary() {
        return new Summary(catalog, rows().rowCounts(), rows().digest());
    }

    private boolean isOwn(int version) {
        return version == definition.service().version();
    }

    /** Refuses an incompatible catalog. Within one version, the bytes are kept so that all nodes write equal snapshots. */
    private byte[] evolve(int version, byte[] stored) throws IOException {
        if (!Arrays.equals(stored, checkedCatalog)) {
            Catalog decoded;
            try {
                decoded = Catalog.decode(stored);
            } catch (IllegalArgumentException e) {
                throw new IOException("cannot read the catalog of the state: " + e.getMessage(), e);
            }
            evolvedCatalog = decoded.evolve(definition.schema()).encode();
            checkedCatalog = stored;
        }
        return isOwn(version) ? stored : evolvedCatalog;
    }

    private void requireHandlers(Map<String, Long> rowCounts) throws IOException {
        SystemTables.requireHandlers(rowCounts, definition.handlers().timers().keySet());
        Outbox.requireHandlers(rowCounts, definition.handlers().replies());
        definition.handlers().shardKeys().requireSameKeys(rowCounts);
    }

    private void switchTo(Rows rows, int fromVersion, byte[] nextCatalog) throws IOException {
        Dispatcher next = new Dispatcher(definition, rows, guard, meter);
        next.founding.pretendsToBeShard = dispatcher.founding.pretendsToBeShard;
        catalog = isOwn(fromVersion) ? nextCatalog : next.migrate(fromVersion, nextCatalog);
        Rows replaced = rows();
        dispatcher = next;
        replaced.close();
    }

    private void closeUnlessCurrent(Rows rows) {
        if (rows != rows()) {
            rows.close();
        }
    }
}
