package com.example.keyvalue;

import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The calls and invariants of {@code ./dsfm check}. To run that as a test: {@code mvn test -Dtest=StoreCheck}. */
final class StoreCheck implements FaultCheck {

    @Override
    public StateMachineTestKit kit() {
        return StateMachineTestKit.of(new TreeStoreProvider(), new HashStoreProvider())
                .inputs(() -> StoreCheck::anyCommand)
                .queries(() -> random -> key(random).getBytes(StandardCharsets.UTF_8))
                .rejections(reply -> reply[0] != Reply.OK);
    }

    @Test
    void survivesFaults() {
        check();
    }

    private static byte[] anyCommand(SeededRandom random) {
        return random.chance(1, 3)
                ? new Command(false, key(random), 0, new byte[0]).toBytes()
                : new Command(true, key(random), random.below(4) * 50L, random.bytes(random.below(4))).toBytes();
    }

    private static String key(SeededRandom random) {
        return "k" + random.below(20);
    }
}
