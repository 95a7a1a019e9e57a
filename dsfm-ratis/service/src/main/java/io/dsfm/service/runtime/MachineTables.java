package io.dsfm.service.runtime;

import io.dsfm.service.runtime.SnapshotFormat.Summary;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.ServiceTables;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Gives a node the tables of a machine. To change its store, the machine takes over its own state, as in an upgrade.
 *
 * <p>Older nodes lack these interfaces. Only this class, {@link SystemLayout} and {@link NodeStores} may name them, and
 * only {@link #find} leads here.
 */
final class MachineTables implements ServiceTables {

    private final ServiceMachine machine;

    private MachineTables(ServiceMachine machine) {
        this.machine = machine;
    }

    /** Returns the machine's tables if {@code type} is their interface. */
    static <T> Optional<T> find(ServiceMachine machine, Class<T> type) {
        return type == ServiceTables.class ? Optional.of(type.cast(new MachineTables(machine))) : Optional.empty();
    }

    @Override
    public TableLayout layout() {
        return new SystemLayout();
    }

    @Override
    public byte[] catalog() {
        return machine.sharedState().summary().catalog();
    }

    @Override
    public SortedMap<String, Long> rowCounts() {
        return machine.sharedState().summary().rowCounts();
    }

    @Override
    public <S extends RowStore> S intercept(int version, Function<RowStore, S> interceptor) throws IOException {
        SharedState own = machine.sharedState();
        S store = interceptor.apply(NodeStores.fromBridge(own.store().get()));
        continueOn(version, store, own.engine(), own.summary(), own.sizesBytes());
        return store;
    }

    @Override
    public void borrow(int version, RowStore store, SortedMap<String, Long> rowCounts) throws IOException {
        SharedState own = machine.sharedState();
        Summary summary =
                new Summary(own.summary().catalog(), rowCounts, own.summary().digest());
        continueOn(version, store, own.engine(), summary, Map.of());
    }

    private void continueOn(int version, RowStore store, String engine, Summary summary, Map<String, Long> sizesBytes)
            throws IOException {
        SharedState state =
                new SharedState(engine, summary, () -> NodeStores.toBridge(store), sizesBytes, SharedState.NO_JOURNAL);
        machine.takeOver(version, state.export());
    }
}
