package io.dsfm.service.runtime;

import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes a {@link Store} to another class loader, where that interface is a different class. The store crosses as a JDK
 * function, whose argument holds a method's name and parameters. Other versions of this library speak the same protocol,
 * so changing it requires a new {@link SharedState#FORMAT}.
 */
final class StoreBridge {

    private StoreBridge() {}

    /** Returns the function for a view or store. A store that has been imported is not wrapped again. */
    static Function<@Nullable Object[], @Nullable Object> export(View view) {
        return view instanceof Imported imported ? imported.target : new Exported(view);
    }

    /** Returns the store behind an {@linkplain #export exported} function. */
    static Store importStore(Object function) {
        return function instanceof Exported exported ? (Store) exported.view : new Imported(function);
    }

    private record Exported(View view) implements Function<@Nullable Object[], @Nullable Object> {

        @Override
        public @Nullable Object apply(@Nullable Object[] call) {
            return switch ((String) call[0]) {
                case "get" -> view.get((String) call[1], (byte[]) call[2]);
                case "put" -> ((Store) view).put((String) call[1], (byte[]) call[2], (byte[]) call[3]);
                case "scan" ->
                    view.scan(
                            (String) call[1], (byte[]) call[2], (byte[]) call[3], (Boolean) call[4], (Integer) call[5]);
                case "freeze" -> new Exported(((Store) view).freeze());
                case "close" -> {
                    view.close();
                    yield null;
                }
                default -> throw new UnsupportedOperationException("unknown store method: " + call[0]);
            };
        }
    }

    /** Also stands for a frozen view, which is only ever used as a {@link View}. */
    @SuppressWarnings("unchecked") // The protocol fixes the types.
    private static final class Imported implements Store {

        private final Function<@Nullable Object[], @Nullable Object> target;

        Imported(Object target) {
            this.target = (Function<@Nullable Object[], @Nullable Object>) target;
        }

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return (byte[]) call("get", table, key);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return (byte[]) call("put", table, key, value);
        }

        @Override
        public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            return (List<byte[]>) call("scan", table, from, end, isDescending, rowsMax);
        }

        @Override
        public View freeze() {
            return new Imported(call("freeze"));
        }

        @Override
        public void close() {
            call("close");
        }

        private @Nullable Object call(@Nullable Object... call) {
            return target.apply(call);
        }
    }
}
