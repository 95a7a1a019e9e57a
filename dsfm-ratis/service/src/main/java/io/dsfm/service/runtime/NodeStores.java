package io.dsfm.service.runtime;

import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import io.dsfm.statemachine.internal.RowStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a node's {@link RowStore} and a {@link StoreBridge} function. {@link Store} cannot simply extend the
 * node's interface, because older nodes lack it.
 */
final class NodeStores {

    private NodeStores() {}

    /** Returns a function that any version of this library can take over. */
    static Object toBridge(RowStore store) {
        return new Bridged(store, StoreBridge.export(new FromNode(store)));
    }

    /** Returns the store behind a function. A node gets its own store back, whichever version has bridged it. */
    static RowStore fromBridge(Object function) {
        if (function instanceof Supplier<?> bridged && bridged.get() instanceof RowStore store) {
            return store;
        }
        return new ForNode(StoreBridge.importStore(function));
    }

    /** Supplies the node's store through a JDK interface, since the next version has another class loader. */
    private record Bridged(RowStore store, Function<@Nullable Object[], @Nullable Object> calls)
            implements Function<@Nullable Object[], @Nullable Object>, Supplier<RowStore> {

        @Override
        public @Nullable Object apply(@Nullable Object[] call) {
            return calls.apply(call);
        }

        @Override
        public RowStore get() {
            return store;
        }
    }

    private record FromNode(RowStore store) implements Store {

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return store.get(table, key);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return store.put(table, key, value);
        }

        @Override
        public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            List<byte[]> keysAndValues = new ArrayList<>();
            for (RowStore.Row row : store.scan(table, from, end, isDescending, rowsMax)) {
                keysAndValues.add(row.key());
                keysAndValues.add(row.value());
            }
            return keysAndValues;
        }

        @Override
        public View freeze() {
            return new FromNode(store.freeze());
        }

        @Override
        public void close() {
            store.close();
        }
    }

    /** {@code view} is a {@link Store} unless it is frozen, and nobody writes or freezes a frozen one. */
    private record ForNode(View view) implements RowStore {

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return view.get(table, key);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return ((Store) view).put(table, key, value);
        }

        @Override
        public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            List<byte[]> keysAndValues = view.scan(table, from, end, isDescending, rowsMax);
            List<Row> rows = new ArrayList<>();
            for (int i = 0; i < keysAndValues.size(); i += 2) {
                rows.add(new Row(keysAndValues.get(i), keysAndValues.get(i + 1)));
            }
            return rows;
        }

        @Override
        public RowStore freeze() {
            return new ForNode(((Store) view).freeze());
        }

        @Override
        public void close() {
            view.close();
        }
    }
}
