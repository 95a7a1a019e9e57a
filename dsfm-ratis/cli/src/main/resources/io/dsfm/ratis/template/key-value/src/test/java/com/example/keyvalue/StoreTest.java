package com.example.keyvalue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.dsfm.statemachine.testkit.TwoVariants;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both variants of the store together: TwoVariants fails if they disagree. */
final class StoreTest {

    private final TwoVariants store = new TwoVariants(new TreeStoreProvider(), new HashStoreProvider());

    @Test
    void putsAndRemovesKeys() {
        assertEquals(List.of("ok"), store.input("put color blue"));
        assertEquals("blue", store.query("color"));
        assertEquals(List.of("ok"), store.input("put color dark green"));
        assertEquals("dark green", store.query("color"));
        assertEquals(List.of("ok"), store.input("remove color"));
        assertEquals(List.of("rejected: no such key"), store.input("remove color"));
        assertEquals("rejected: no such key", store.query("color"));
    }

    @Test
    void supportsUnicodeKeysAndValues() {
        assertEquals(List.of("ok"), store.input("put 東京 Tōkyō"));
        assertEquals(List.of("ok"), store.input("put 北京 1000ms Běijīng"));
        assertEquals("Tōkyō", store.query("東京"));
        assertEquals("Běijīng", store.query("北京"));
        assertEquals(List.of("expired: 北京"), store.passMillis(1_000));
    }

    @Test
    void keysExpireAtTheirTimeAndNotBefore() {
        store.input("put a 1000ms x");
        store.input("put b 3000ms y");
        assertEquals(List.of(), store.passMillis(999));
        assertEquals("x", store.query("a"));
        assertEquals(List.of("expired: a"), store.passMillis(1));
        assertEquals("rejected: no such key", store.query("a"));
        assertEquals(List.of("expired: b"), store.passMillis(2_000));
    }

    @Test
    void aNewPutReplacesTheExpiry() {
        store.input("put a 1000ms x");
        store.input("put a 5000ms y");
        assertEquals(List.of(), store.passMillis(4_999));
        store.input("put a z");
        assertEquals(List.of(), store.passMillis(100_000));
        assertEquals("z", store.query("a"));
    }

    @Test
    void timersSurviveASnapshot() {
        store.input("put a 1000ms x");
        store.exchangeSnapshots();
        assertEquals(List.of("expired: a"), store.passMillis(1_000));
        store.exchangeSnapshots();
        assertEquals("rejected: no such key", store.query("a"));
    }

    @Test
    void rejectsNewKeysWhenFull() {
        TwoVariants full = new TwoVariants(new HashStoreProvider(), new HashStoreProvider());
        for (int i = 0; i < Reply.KEYS_MAX; i++) {
            full.input("put " + i + " x");
        }
        assertEquals(List.of("rejected: full"), full.input("put one-more x"));
        assertEquals(List.of("ok"), full.input("put 7 y"));
        full.input("remove 8");
        assertEquals(List.of("ok"), full.input("put one-more x"));
    }

    @Test
    void variantsKeepTheContractAndAgree() {
        new StoreCheck().kit().count(50_000).run();
    }
}
