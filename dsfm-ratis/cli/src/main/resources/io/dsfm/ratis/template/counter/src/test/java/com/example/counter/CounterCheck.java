package com.example.counter;

import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKit;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The calls and invariants of {@code ./dsfm check}. To run that as a test: {@code mvn test -Dtest=CounterCheck}. */
final class CounterCheck implements FaultCheck {

    @Override
    public TestKit kit() {
        return StateMachineTestKit.of(new LongCounterProvider(), new BigCounterProvider())
                .inputs(() -> random -> ByteBuffer.allocate(8).putLong(random.between(-100, 100)).array())
                .queries(() -> random -> new byte[0])
                .rejections(reply -> reply[0] != CounterBytes.OK);
    }

    @Test
    void survivesFaults() {
        check();
    }
}
