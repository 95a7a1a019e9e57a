package io.dsfm.ratis.application.jar.older;

import io.dsfm.statemachine.internal.RowStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a {@link RowStore} and the function as which a store crosses from one version to the next. The
 * function's argument holds a method's name and parameters, and a scan returns keys and values in turn.
 */
@SuppressWarnings("unchecked") // The protocol fixes the types.
final class OlderStores {

    private OlderStores() {}

    static Object toBridge(RowStore store) {
        return new Bridged(store);
    }

    /** Returns the store behind a function. The node gets its own store back, whoever has bridged it. */
    static RowStore fromBridge(Object function) {
        if (function instanceof Supplier<?> bridged && bridged.get() instanceof RowStore store) {
            return store;
        }
        return new ForNode((Function<@Nullable Object[], @Nullable Object>) function);
    }

    /** Also supplies the store, as a current dsfm-service does. Every version passes such a function on as it is. */
    private record Bridged(RowStore store)
            implements Function<@Nullable Object[], @Nullable Object>, Supplier<RowStore> {

        @Override
        public @Nullable Object apply(@Nullable Object[] call) {
            return switch ((String) call[0]) {
                case "get" -> store.get((String) call[1], (byte[]) call[2]);
                case "put" -> store.put((String) call[1], (byte[]) call[2], (byte[]) call[3]);
                case "scan" ->
                    flatten(store.scan(
                            (String) call[1], (byte[]) call[2], (byte[]) call[3], (Boolean) call[4], (Integer)
                                    call[5]));
                case "freeze" -> new Bridged(store.freeze());
                case "close" -> {
                    store.close();
                    yield null;
                }
                default -> throw new UnsupportedOperationException("unknown store method: " + call[0]);
            };
        }

        private static List<byte[]> flatten(List<RowStore.Row> rows) {
            List<byte[]> keysAndValues = new ArrayList<>();
            for (RowStore.Row row : rows) {
                keysAndValues.add(row.key());
                keysAndValues.add(row.value());
            }
            return keysAndValues;
        }

        @Override
        public RowStore get() {
            return store;
        }
    }

    private record ForNode(Function<@Nullable Object[], @Nullable Object> function) implements RowStore {

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return (byte[]) call("get", table, key);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return (byte[]) call("put", table, key, value);
        }

        @Override
        public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            List<byte[]> keysAndValues = (List<byte[]>) call("scan", table, from, end, isDescending, rowsMax);
            List<Row> rows = new ArrayList<>();
            for (int i = 0; i < keysAndValues.size(); i += 2) {
                rows.add(new Row(keysAndValues.get(i), keysAndValues.get(i + 1)));
            }
            return rows;
        }

        @Override
        public RowStore freeze() {
            return fromBridge(call("freeze"));
        }

        @Override
        public void close() {
            call("close");
        }

        private @Nullable Object call(@Nullable Object... call) {
            return function.apply(call);
        }
    }
}
