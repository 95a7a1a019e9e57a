package com.example.rocks;

import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import org.junit.jupiter.api.Test;

/** The calls and invariants of {@code ./dsfm check}. To run that as a test: {@code mvn test -Dtest=StoreCheck}. */
final class StoreCheck implements FaultCheck {

    @Override
    public StateMachineTestKit kit() {
        return StateMachineTestKit.of(new RocksStoreProvider(), new MemoryStoreProvider())
                .allow("org.rocksdb")
                .inputs(() -> StoreCheck::anyCommand)
                .queries(() -> StoreCheck::key)
                .rejections(reply -> reply[0] != Store.OK);
    }

    @Test
    void survivesFaults() {
        check();
    }

    private static byte[] anyCommand(SeededRandom random) {
        return new Command(key(random), random.chance(1, 2) ? value(random) : null, value(random)).toBytes();
    }

    private static byte[] key(SeededRandom random) {
        return new byte[] {(byte) ('a' + random.below(20))};
    }

    private static byte[] value(SeededRandom random) {
        return new byte[] {(byte) ('0' + random.below(4))};
    }
}
