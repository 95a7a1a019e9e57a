package io.dsfm.ratis.application.jar.older;

import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.ServiceTables;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Supplies {@link ServiceTables} through the protocol by which one version hands its state to the next: the machine takes
 * over its own state, with another store in it. That state is a list:
 *
 * <pre>
 * "dsfm-service/1", engine, catalog, row counts, digest, supplier of the store, [sizes of the tables]
 * </pre>
 */
final class OlderTables implements ServiceTables {

    private static final String FORMAT = "dsfm-service/1";

    private static final int CATALOG = 2;
    private static final int ROW_COUNTS = 3;
    private static final int STORE = 5;

    private final Transferable machine;

    OlderTables(Transferable machine) {
        this.machine = machine;
    }

    static boolean isService(Transferable machine) {
        return machine.state() instanceof List<?> parts && !parts.isEmpty() && FORMAT.equals(parts.get(0));
    }

    @Override
    public TableLayout layout() {
        return new FormatOneLayout();
    }

    @Override
    public byte[] catalog() {
        return (byte[]) state().get(CATALOG);
    }

    @Override
    @SuppressWarnings("unchecked") // The protocol fixes the types.
    public SortedMap<String, Long> rowCounts() {
        return (SortedMap<String, Long>) state().get(ROW_COUNTS);
    }

    @Override
    public <S extends RowStore> S intercept(int version, Function<RowStore, S> interceptor) throws IOException {
        List<Object> state = state();
        Object givenAway = ((Supplier<?>) state.get(STORE)).get();
        S store = interceptor.apply(OlderStores.fromBridge(givenAway));
        continueOn(version, store, state);
        return store;
    }

    @Override
    public void borrow(int version, RowStore store, SortedMap<String, Long> rowCounts) throws IOException {
        List<Object> withoutSizes = state().subList(0, STORE + 1);
        withoutSizes.set(ROW_COUNTS, rowCounts);
        continueOn(version, store, withoutSizes);
    }

    private void continueOn(int version, RowStore store, List<Object> state) throws IOException {
        Supplier<Object> supplier = () -> OlderStores.toBridge(store);
        state.set(STORE, supplier);
        machine.takeOver(version, state);
    }

    /** Returns a copy that may be modified. */
    private List<Object> state() {
        return new ArrayList<>((List<?>) machine.state());
    }
}
