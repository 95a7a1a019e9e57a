package io.dsfm.ratis.application.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose build executes two versions keeps its machine, and stays equal to one that converts. */
final class SwitchInPlaceTest {

    private static StateMachineProvider old;
    private static StateMachineProvider both;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        old = VariantJar.open(LedgerRelease.make(directory.resolve("1.jar"), ""), "ledger", "");
        both = VariantJar.open(LedgerRelease.make(directory.resolve("2.jar"), 2, "both back"), "ledger", "");
    }

    /** A replica of version 1 with one payment, whose entries are all uncommitted. */
    private static final class Log {
        private final Replica replica;
        private final AtomicLong session = new AtomicLong();

        Log(StateMachineProvider... builds) {
            replica = new ProviderVersions(List.of(builds)).replica(1, 1 << 10, KeyStorage.HEAP);
            append(new Input.Running(1)).append(new Input.OpenSession(7, 1)).pay();
        }

        Log append(Input input) {
            replica.mark();
            InputBatch batch = InputBatch.of(1, replica.lastIndex() + 1, 1, List.of(input), "pay".getBytes(UTF_8));
            replica.execute(batch, outcome -> session.set(outcome.sessionId()));
            return this;
        }

        Log pay() {
            return append(new Input.Submit(
                    7,
                    session.get(),
                    replica.sequence() + 1,
                    0,
                    false,
                    0,
                    3,
                    ReleaseLevel.LOCAL,
                    Owner.NONE,
                    null,
                    ""));
        }

        Log activate(int from, int to) {
            return append(new Input.Activate(from, to)).append(new Input.Running(to));
        }

        byte[] snapshot() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            replica.writeSnapshot(out);
            return out.toByteArray();
        }
    }

    @Test
    void keepsItsMachineAndEqualsAReplicaThatChangesBuilds() throws IOException {
        Log inPlace = new Log(both);
        Log converting = new Log(old, both);
        StateMachine machine = inPlace.replica.machine();
        assertThat(inPlace.snapshot()).isEqualTo(converting.snapshot());

        inPlace.activate(1, 2).pay();
        converting.activate(1, 2).pay();

        assertThat(inPlace.replica.machine()).isSameAs(machine);
        assertThat(inPlace.replica.version()).isEqualTo(2);
        assertThat(inPlace.snapshot()).isEqualTo(converting.snapshot());
    }

    @Test
    void aTruncatedActivationIsRolledBack() throws IOException {
        Log log = new Log(both);
        long index = log.replica.lastIndex();

        log.activate(1, 2).pay().replica.revertTo(index);

        assertThat(log.replica.version()).isEqualTo(1);
        assertThat(log.pay().snapshot()).isEqualTo(new Log(old).pay().snapshot());
    }

    @Test
    void theLeaderCanCancelAnActivationAndThatCanBeTruncatedToo() throws IOException {
        Log log = new Log(both).append(new Input.Activate(1, 2));
        long index = log.replica.lastIndex();

        log.append(new Input.Running(1)).pay();
        assertThat(log.snapshot())
                .isEqualTo(new Log(old)
                        .append(new Input.Running(1))
                        .append(new Input.Running(1))
                        .pay()
                        .snapshot());

        log.replica.revertTo(index);
        assertThat(log.append(new Input.Running(2)).pay().snapshot())
                .isEqualTo(new Log(both).activate(1, 2).pay().snapshot());
    }

    @Test
    void restoresSnapshotsFromBeforeAndAfterTheSwitch() throws IOException {
        Log log = new Log(both);
        byte[] before = log.snapshot();
        byte[] after = log.activate(1, 2).pay().snapshot();

        log.replica.restoreSnapshot(1, new ByteArrayInputStream(before));
        assertThat(log.activate(1, 2).pay().snapshot()).isEqualTo(after);

        Log other = new Log(both);
        other.replica.restoreSnapshot(2, new ByteArrayInputStream(after));
        assertThat(other.pay().snapshot()).isEqualTo(log.pay().snapshot());
    }

    /** The downgrade has dropped the fees, so no undo log can bring them back. */
    @Test
    void aDowngradeIsNeverUndoneInMemory() {
        Log log = new Log(both).activate(1, 2).pay();
        long index = log.replica.lastIndex();

        log.append(new Input.Activate(2, 1));

        assertThat(log.replica.canRevertTo(index)).isFalse();
        assertThatThrownBy(() -> log.append(new Input.Running(2))).isInstanceOf(ExecutionException.class);
    }
}
