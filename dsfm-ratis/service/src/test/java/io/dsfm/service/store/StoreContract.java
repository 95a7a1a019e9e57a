package io.dsfm.service.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What every engine promises. Each engine has a subclass. */
public abstract class StoreContract {

    private Store store;

    protected abstract Engine engine();

    protected abstract Map<String, String> settings();

    @BeforeEach
    final void createStore() {
        store = engine().create(settings());
    }

    @AfterEach
    final void closeStore() {
        store.close();
    }

    @Test
    final void aTableThatWasNeverWrittenIsEmpty() {
        assertThat(store.get("t", bytes("a"))).isNull();
        assertThat(scan(store, "", null, false)).isEmpty();
        assertThat(store.put("t", bytes("a"), null)).isNull();
        assertThat(scan(store, "", null, true)).isEmpty();
    }

    @Test
    final void putReturnsThePreviousValue() {
        assertThat(store.put("t", bytes("a"), bytes("1"))).isNull();
        assertThat(store.put("t", bytes("a"), bytes("22"))).isEqualTo(bytes("1"));
        assertThat(store.put("t", bytes("a"), null)).isEqualTo(bytes("22"));
        assertThat(store.get("t", bytes("a"))).isNull();
    }

    @Test
    final void keysAndValuesMayBeEmpty() {
        put("", "");

        assertThat(store.get("t", bytes(""))).isEmpty();
        assertThat(scan(store, "", null, true)).containsExactly("", "");
        assertThat(scan(store, "", "", true)).isEmpty();
    }

    @Test
    final void scansInUnsignedOrderFromAnInclusiveToAnExclusiveBound() {
        put("\377", "4");
        put("a\0", "2");
        put("\200", "3");
        put("a", "1");

        assertThat(scan(store, "", null, false)).containsExactly("a", "1", "a\0", "2", "\200", "3", "\377", "4");
        assertThat(scan(store, "a\0", "\377", false)).containsExactly("a\0", "2", "\200", "3");
        assertThat(scan(store, "a\0", "\377", true)).containsExactly("\200", "3", "a\0", "2");
        assertThat(scan(store, "\377", "a", false)).isEmpty();
        assertThat(scan(store, "\377", "a", true)).isEmpty();
        assertThat(store.scan("t", bytes(""), null, true, 1)).containsExactly(bytes("\377"), bytes("4"));
    }

    @Test
    final void tablesAreSeparateWhateverTheirNames() {
        List<String> tables = List.of("", "t", "ta", "t\0", "tä", "\uD800", "?");
        tables.forEach(table -> store.put(table, bytes("a"), bytes("" + tables.indexOf(table))));

        for (String table : tables) {
            byte[] value = bytes("" + tables.indexOf(table));
            assertThat(store.scan(table, bytes(""), null, false, 9)).containsExactly(bytes("a"), value);
            assertThat(store.scan(table, bytes(""), null, true, 9)).containsExactly(bytes("a"), value);
        }
    }

    @Test
    final void holdsLargeRowsAndScansThemInBoundedPages() {
        String large = "x".repeat(3 << 20);
        String longKey = "b".repeat(100_000);
        put("a", large);
        put(longKey, large);
        put("c", "small");

        assertThat(store.scan("t", bytes(""), null, false, Integer.MAX_VALUE)).hasSize(2);
        assertThat(store.put("t", bytes(longKey), bytes("1"))).isEqualTo(bytes(large));
        assertThat(scan(store, "b", null, false)).containsExactly(longKey, "1", "c", "small");
    }

    @Test
    final void aViewKeepsItsRowsWhileOtherViewsAndTheStoreClose() {
        put("a", "1");
        View first = store.freeze();
        View twin = store.freeze();
        put("a", "2");
        View second = store.freeze();
        twin.close();
        twin.close();
        put("a", "3");
        store.put("later", bytes("a"), bytes("1"));
        store.close();

        assertThat(scan(second, "", null, false)).containsExactly("a", "2");
        second.close();
        assertThat(scan(first, "", null, false)).containsExactly("a", "1");
        assertThat(first.get("later", bytes("a"))).isNull();
        first.close();
    }

    @Test
    final void useAfterCloseThrows() {
        put("a", "1");
        View view = store.freeze();
        view.close();
        store.close();

        for (View closed : List.of(view, store)) {
            assertThatIllegalStateException().isThrownBy(() -> closed.get("t", bytes("a")));
            assertThatIllegalStateException().isThrownBy(() -> scan(closed, "", null, false));
        }
        assertThatIllegalStateException().isThrownBy(() -> put("a", "2"));
        assertThatIllegalStateException().isThrownBy(store::freeze);
    }

    @Test
    final void storesAreIndependent() {
        put("a", "1");

        try (Store other = engine().create(settings())) {
            assertThat(other.put("t", bytes("a"), bytes("2"))).isNull();
        }
        assertThat(store.get("t", bytes("a"))).isEqualTo(bytes("1"));
    }

    @Test
    final void rejectsAnUnknownSettingByName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> engine().create(Map.of("cahce", "1")))
                .withMessageContaining("cahce");
    }

    @ParameterizedTest
    @EnumSource
    final void behavesLikeATreeMapWhileViewsAreReadOnAnotherThread(Differential.KeyShape shape) throws Exception {
        Differential.run(store, shape, Long.getLong("dsfm.seed", 1));
    }

    private void put(String key, String value) {
        store.put("t", bytes(key), bytes(value));
    }

    private static List<String> scan(View view, String from, @Nullable String end, boolean isDescending) {
        return view.scan("t", bytes(from), end == null ? null : bytes(end), isDescending, 100).stream()
                .map(bytes -> new String(bytes, ISO_8859_1))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
