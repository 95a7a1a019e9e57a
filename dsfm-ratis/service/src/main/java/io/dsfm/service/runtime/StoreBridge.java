package io.dsfm.service.runtime;

import io.dsfm.service.store.Checkpoint;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes a {@link Store} to another class loader, where that interface is a different class. The store crosses as a JDK
 * function, whose argument holds a method's name and parameters. Other versions of this library speak the same protocol,
 * so changing a method requires a new {@link SharedState#FORMAT}. A method may be added if its caller can do without it.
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
                case "checkpoint" -> {
                    Checkpoint checkpoint = ((Store) view).checkpoint();
                    yield checkpoint == null ? null : new ExportedCheckpoint(checkpoint);
                }
                case "close" -> {
                    view.close();
                    yield null;
                }
                default -> throw new UnsupportedOperationException("unknown store method: " + call[0]);
            };
        }
    }

    /** Applying it writes the checkpoint, and running it closes the checkpoint. */
    private record ExportedCheckpoint(Checkpoint checkpoint) implements BiFunction<Path, OutputStream, Path>, Runnable {

        @Override
        public Path apply(Path owner, OutputStream description) {
            try {
                return checkpoint.write(owner, description);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void run() {
            checkpoint.close();
        }
    }

    private record ImportedCheckpoint(Object exported) implements Checkpoint {

        @Override
        @SuppressWarnings("unchecked") // The protocol fixes the types.
        public Path write(Path owner, OutputStream description) throws IOException {
            try {
                return ((BiFunction<Path, OutputStream, Path>) exported).apply(owner, description);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        @Override
        public void close() {
            ((Runnable) exported).run();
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
        public @Nullable Checkpoint checkpoint() {
            try {
                Object exported = call("checkpoint");
                return exported == null ? null : new ImportedCheckpoint(exported);
            } catch (UnsupportedOperationException e) {
                return null; // an older version of this library has created the store
            }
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
