package io.dsfm.ratis.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.StatelessMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A machine that cannot list its tables still has its timers counted. */
final class StateSizesTest {

    /** Refuses an unknown operation as earlier versions of the service library do. */
    private static final class Refusing extends StatelessMachine {
        private int requests;

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public byte[] readTables(ByteBuffer request) {
            requests++;
            throw new IllegalStateException("the instance was rebuilt, or another version was activated");
        }
    }

    private final Refusing machine = new Refusing();
    private final Replica replica = new Replica(machine, 1 << 10);

    @Test
    void anOlderServiceHasNoTables() throws IOException {
        assertThat(StateSizes.of(replica, true)).isEqualTo(new StateSizes(0, List.of()));
        assertThat(machine.requests).isEqualTo(1);
    }

    @Test
    void anotherStateMachineIsNotAsked() throws IOException {
        assertThat(StateSizes.of(replica, false)).isEqualTo(new StateSizes(0, List.of()));
        assertThat(machine.requests).isZero();
    }
}
