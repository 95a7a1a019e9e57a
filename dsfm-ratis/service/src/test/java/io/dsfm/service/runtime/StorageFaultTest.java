package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.store.Engine;
import io.dsfm.service.store.HeapStore;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.io.IOError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How a machine treats its stores, including ones that fail. */
class StorageFaultTest {

    private final List<WatchedStore> stores = new ArrayList<>();
    private final Driver driver = create();

    @Test
    void aFaultStopsTheInstanceEvenIfTheHandlerSwallowsIt() {
        stores.get(0).isFailing = true;

        assertThatThrownBy(() ->
                        Probe.attempt(driver, (probe, context) -> swallow(() -> probe.longs.put(1L, note("")))))
                .isInstanceOf(IOError.class)
                .hasRootCauseMessage("disk full");
    }

    @Test
    void aFaultStopsTheInstanceEvenIfTheHandlerTurnsItIntoARejection() {
        stores.get(0).isFailing = true;

        assertThatThrownBy(() -> Probe.attempt(driver, (probe, context) -> {
                    swallow(() -> probe.longs.get(1L));
                    throw new Rejection(Code.NOT_FOUND, "no such row");
                }))
                .isInstanceOf(IOError.class);
    }

    @Test
    void aFaultInAQueryAlsoStopsTheNextInput() {
        stores.get(0).isFailing = true;
        assertThatThrownBy(() -> Probe.ask(
                        driver, probe -> swallow(() -> probe.longs.scan().first())))
                .isInstanceOf(IOError.class);
        stores.get(0).isFailing = false;

        assertThatThrownBy(() -> Probe.attempt(driver, (probe, context) -> {})).isInstanceOf(IOError.class);
    }

    @Test
    void doesNotFinishASnapshotOfCorruptRows() {
        Probe.commit(driver, (probe, context) -> probe.longs.put(1L, note("a")));
        stores.get(0).put("longs", Keys.LONG.encode(1L), note("b").toByteArray());

        assertThatThrownBy(driver::snapshot).isInstanceOf(IOError.class).hasMessageContaining("digest mismatch");
    }

    @Test
    void closesEveryStoreThatItNoLongerNeeds() throws IOException {
        byte[] snapshot = driver.snapshot();
        driver.restore(snapshot);
        assertThatIOException().isThrownBy(() -> driver.restore(Arrays.copyOf(snapshot, snapshot.length - 1)));
        assertThat(stores).map(store -> store.isClosed).containsExactly(true, false, true);

        driver.close();

        assertThat(stores).allMatch(store -> store.isClosed);
    }

    @Test
    void aTakeoverPassesTheStoreItself() throws IOException {
        Probe.commit(driver, (probe, context) -> probe.longs.put(1L, note("a")));
        Driver next = create();

        next.takeOver(1, driver);
        driver.revertible().forgetBefore(1);
        assertThat(driver.digest()).isEqualTo(next.digest());
        driver.close();
        Probe.commit(next, (probe, context) -> probe.longs.put(2L, note("b")));

        assertThat(stores).map(store -> store.isClosed).containsExactly(false, true);
        assertThat(stores.get(0).get("longs", Keys.LONG.encode(2L))).isNotNull();
    }

    @Test
    void aStoreThatCrossedClassLoadersIsNotWrappedAgain() {
        var exported = StoreBridge.export(stores.get(0));
        Function<@Nullable Object[], @Nullable Object> foreign = exported.andThen(result -> result);

        assertThat(StoreBridge.export(StoreBridge.importStore(foreign))).isSameAs(foreign);
        assertThat(StoreBridge.importStore(exported)).isSameAs(stores.get(0));
    }

    private static void swallow(Runnable action) {
        assertThatThrownBy(action::run).isInstanceOf(IOError.class);
    }

    private Driver create() {
        Engine engine = new Engine() {
            @Override
            public String name() {
                return "watched";
            }

            @Override
            public Store create(Map<String, String> settings) {
                WatchedStore store = new WatchedStore();
                stores.add(store);
                return store;
            }
        };
        return new Driver(new ServiceMachine(Definition.of(Probe.class), engine, Map.of()));
    }

    private static final class WatchedStore implements Store {
        private final Store store = new HeapStore();
        boolean isFailing;
        boolean isClosed;

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            if (isFailing) {
                throw new IOError(new IOException("disk full"));
            }
            return store.put(table, key, value);
        }

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            if (isFailing) {
                throw new IllegalStateException("a bug in the engine");
            }
            return store.get(table, key);
        }

        @Override
        public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            if (isFailing) {
                throw new IOError(new IOException("bad sector"));
            }
            return store.scan(table, from, end, isDescending, rowsMax);
        }

        @Override
        public View freeze() {
            return store.freeze();
        }

        @Override
        public void close() {
            isClosed = true;
            store.close();
        }
    }
}
