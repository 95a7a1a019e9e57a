package com.example.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.dsfm.statemachine.testkit.TwoVariants;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both variants of the store together: TwoVariants fails if they disagree. */
final class StoreTest {

    @Test
    void comparesAndSets() {
        try (TwoVariants store = new TwoVariants(new RocksStoreProvider(), new MemoryStoreProvider())) {
            assertEquals(List.of("rejected: no such key"), store.input("cas color blue red"));
            assertEquals(List.of("ok"), store.input("put color dark green"));
            assertEquals(List.of("rejected: another value"), store.input("cas color blue red"));
            store.exchangeSnapshots();
            assertEquals("dark green", store.query("color"));
            assertEquals(List.of("ok"), store.input("put color blue"));
            assertEquals(List.of("ok"), store.input("cas color blue red"));
            assertEquals("red", store.query("color"));
        }
    }

    /** Also reopens checkpoints, and compares them with the state that they were taken from. */
    @Test
    void variantsKeepTheContractAndAgree() {
        new StoreCheck().kit().count(500).run();
    }
}
