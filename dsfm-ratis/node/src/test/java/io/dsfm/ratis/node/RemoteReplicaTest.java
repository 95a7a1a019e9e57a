package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.application.host.RemoteMachines;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.replica.Replica;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state machine in a process of its own does what one in the node does. */
@Tag("slow")
final class RemoteReplicaTest {

    private static final long SEED = 20_261;
    private static final int OUTPUT_BYTES = 16 << 20;
    private static final Path MAPS = Path.of("/proc/self/maps");
    private static final ProcessOptions SMALL =
            ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m");

    private final List<RemoteMachines> started = new ArrayList<>();
    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
    /** What the clients know: their sessions, and the last number that each has used. */
    private final long[] sessions = new long[5];

    private final long[] numbers = new long[5];
    private long index;

    @AfterEach
    void close() {
        started.forEach(RemoteMachines::dispose);
    }

    private RemoteMachines machines(String variant, Duration timeout) throws Exception {
        RemoteMachines machines = new RemoteMachines(
                InstanceProfile.of(variant), SMALL, LedgerMachine.provider(variant), OUTPUT_BYTES, timeout);
        started.add(machines);
        return machines;
    }

    @Test
    void givesTheSameOutcomesAndDigestsForWhateverStandsInTheLog() throws Exception {
        Replica here = new Replica(LedgerMachine.provider("undoing").create(), OUTPUT_BYTES);
        Replica there = new Replica(machines("undoing", Duration.ofSeconds(10)).create(), OUTPUT_BYTES);
        InputBatch first =
                batch(List.of(new Input.ChangeSettings(new Settings(1_000_000_000_000L, 10, 64, 1 << 20, 7))));
        assertThat(outcomes(there, first)).isEqualTo(outcomes(here, first));
        long executed = 0;
        for (int round = 0; round < 300; round++) {
            if (round % 50 == 49) {
                long back = index - random.nextInt(3);
                here.revertTo(back);
                there.revertTo(back);
                index = back;
            }
            here.mark();
            there.mark();
            InputBatch batch = batch(inputs(random.nextInt(1, 200)));
            List<String> expected = outcomes(here, batch);
            assertThat(outcomes(there, batch)).as("round %d", round).isEqualTo(expected);
            executed += expected.stream()
                    .filter(text -> text.startsWith("EXECUTED"))
                    .count();
            assertThat(there.digest()).as("round %d", round).isEqualTo(here.digest());
            here.forgetBefore(index - 5);
            there.forgetBefore(index - 5);
        }
        assertThat(executed).isGreaterThan(1_000);
        assertThat(there.query("", new byte[0])).isEqualTo(here.query("", new byte[0]));
        assertThat(snapshot(there)).isEqualTo(snapshot(here));
        assertThatThrownBy(() -> there.query("", new byte[5])).hasMessageContaining("injected");
        assertThat(there.query("", new byte[0])).isEqualTo(here.query("", new byte[0]));
    }

    /** The first sender known makes a client id his own, and what another one sends in the same entry does nothing. */
    @Test
    void isNotToldOfWhatOthersSendForAClient() throws Exception {
        Replica here = new Replica(LedgerMachine.provider("plain").create(), OUTPUT_BYTES);
        Replica there = new Replica(machines("plain", Duration.ofSeconds(10)).create(), OUTPUT_BYTES);
        InputBatch opening = batch(List.of(new Input.OpenSession(1, 1)));
        assertThat(outcomes(there, opening)).isEqualTo(outcomes(here, opening));
        Owner owner = new Owner(1, 1);
        Owner other = new Owner(2, 2);

        InputBatch batch = batch(List.of(sent(1, 1, owner), sent(2, 5, other), sent(2, 2, owner), sent(3, 5, other)));

        assertThat(outcomes(there, batch))
                .isEqualTo(outcomes(here, batch))
                .extracting(outcome -> outcome.split(" ", 2)[0])
                .containsExactly("EXECUTED", "FOREIGN_CLIENT", "EXECUTED", "FOREIGN_CLIENT");
        assertThat(there.digest()).isEqualTo(here.digest());
    }

    @Test
    void keepsTheAudiencesOfEvents() throws Exception {
        Replica here = new Replica(LedgerMachine.provider("plain").create(), OUTPUT_BYTES);
        Replica there = new Replica(machines("plain", Duration.ofSeconds(10)).create(), OUTPUT_BYTES);
        byte[] tell = LedgerMachine.input("tell bob");
        Input named = new Input.Submit(1, 1, 2, 0, false, 0, tell.length, ReleaseLevel.LOCAL, Owner.NONE, null, "ann");
        InputBatch batch = InputBatch.of(
                1, 1, 0, List.of(new Input.OpenSession(1, 1), sent(1, tell.length, Owner.NONE), named), tell);

        assertThat(outcomes(there, batch)).isEqualTo(outcomes(here, batch));
        assertThat(there.hasEmittedAudiences()).isTrue();
        assertThat(snapshot(there)).isEqualTo(snapshot(here));
    }

    private static Input sent(long number, int length, Owner sender) {
        return new Input.Submit(1, 1, number, 0, false, 0, length, ReleaseLevel.LOCAL, sender, null, "");
    }

    @Test
    void takesWhatIsLongerThanTheMemoryBetweenTheProcesses() throws Exception {
        RemoteMachines machines = machines("plain", Duration.ofSeconds(30));
        Replica here = new Replica(LedgerMachine.provider("plain").create(), OUTPUT_BYTES);
        Replica there = new Replica(machines.create(), OUTPUT_BYTES);
        byte[] bytes = new byte[6 << 20];
        random.nextBytes(bytes);
        byte[] wish = LedgerMachine.input("long 5000000");
        System.arraycopy(wish, 0, bytes, 0, wish.length);
        List<Input> inputs = List.of(
                new Input.OpenSession(1, 1),
                submit(1, 1, 1, 0, 10),
                submit(1, 1, 2, 20, 3 << 20),
                submit(1, 1, 3, 0, wish.length),
                submit(1, 1, 4, 0, wish.length),
                submit(1, 1, 5, 7, bytes.length - 7),
                submit(1, 1, 6, 7, 1));
        InputBatch batch = InputBatch.of(1, ++index, 1_000, inputs, bytes);

        assertThat(outcomes(there, batch)).isEqualTo(outcomes(here, batch)).hasSize(7);

        // Restored in the same process, in place of what it had.
        Replica restored = new Replica(machines.create(), OUTPUT_BYTES);
        restored.restoreSnapshot(new ByteArrayInputStream(snapshot(here)));
        assertThat(restored.digest()).isEqualTo(here.digest());
    }

    /** The watchdog polls, so it may see the handshake and then the first input, with no pause between them. */
    @RepeatedTest(4)
    @Timeout(50)
    void aHungFirstInputDoesNotGetTheMinuteOfTheHandshake() throws Exception {
        InputBatch hang = one("hang");
        Replica replica = new Replica(machines("broken", Duration.ofMillis(100)).create(), OUTPUT_BYTES);
        replica.digest(); // the input is then the second wait on its link, as the reply to the handshake was

        assertThatThrownBy(() -> outcomes(replica, hang)).isInstanceOf(MachineLostException.class);
    }

    @Test
    void tellsWhatWasThrownThereAndGoesOnInAnotherProcess() throws Exception {
        RemoteMachines machines = machines("broken", Duration.ofMillis(400));
        Replica hanging = new Replica(machines.create(), OUTPUT_BYTES);
        long pid = machines.processId();
        assertThatThrownBy(() -> outcomes(hanging, one("hang")))
                .isInstanceOf(MachineLostException.class)
                .hasMessageContaining("did not respond for 400 ms");
        assertThat(machines.isLost()).isTrue();
        TestGroup.eventually(
                "the process is gone",
                () -> ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());

        // The other inputs must not time out, although each is the first one of a cold JVM.
        for (int doublings = 0; doublings < 7; doublings++) {
            machines.allowMoreTime();
        }
        index = 0;
        Replica throwing = new Replica(machines.create(), OUTPUT_BYTES);
        assertThatThrownBy(() -> outcomes(throwing, one("throw")))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("IllegalStateException: injected");

        machines.abandon("it threw");
        index = 0;
        assertThat(outcomes(new Replica(machines.create(), OUTPUT_BYTES), one("fine")))
                .hasSize(2);
    }

    @Test
    void aSnapshotThatFailsCostsNoProcessAndAStateThatCannotBeResetOnlyThat() throws Exception {
        RemoteMachines machines = machines("fragile", Duration.ofSeconds(30));
        Replica replica = new Replica(machines.create(), OUTPUT_BYTES);
        long pid = machines.processId();
        outcomes(
                replica,
                batch(List.of(
                        new Input.OpenSession(1, 1),
                        submit(1, 1, 1, 0, 7),
                        submit(1, 1, 2, 0, 7),
                        submit(1, 1, 3, 0, 7))));
        long digest = replica.digest();
        assertThatThrownBy(() -> snapshot(replica))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("injected: no snapshot");
        assertThat(replica.digest()).isEqualTo(digest);
        assertThat(machines.processId()).isEqualTo(pid);
        assertThat(machines.isLost()).isFalse();

        machines.create();
        assertThatThrownBy(machines::create)
                .isInstanceOf(MachineLostException.class)
                .hasMessageContaining("injected: there were two already");
        machines.create();
        assertThat(machines.processId()).isNotEqualTo(pid);
    }

    @Test
    void aProcessWhoseSnapshotCannotBeReadToTheEndIsNotUsedAnyMore() throws Exception {
        RemoteMachines machines = machines("plain", Duration.ofSeconds(30));
        Replica replica = new Replica(machines.create(), OUTPUT_BYTES);
        byte[] whole = snapshot(replica);
        InputStream broken =
                new SequenceInputStream(new ByteArrayInputStream(whole, 0, whole.length - 4), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new IOException("injected: the disk is broken");
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        return read();
                    }
                });

        assertThatThrownBy(() -> replica.restoreSnapshot(broken)).hasMessageContaining("the disk is broken");

        assertThat(machines.isLost()).isTrue();
        Replica next = new Replica(machines.create(), OUTPUT_BYTES);
        next.restoreSnapshot(new ByteArrayInputStream(whole));
        assertThat(snapshot(next)).isEqualTo(whole);
    }

    @Test
    void theMemoryOfProcessesThatHaveEndedIsFree() throws Exception {
        assumeTrue(Files.isReadable(MAPS), "it cannot be seen here what is in memory");
        long before = sharedMemories();
        RemoteMachines machines = machines("plain", Duration.ofSeconds(30));
        for (int i = 0; i < 3; i++) {
            Replica replica = new Replica(machines.create(), OUTPUT_BYTES);
            outcomes(replica, one("fine"));
            index = 0;
            machines.abandon("the test wants another");
            assertThatThrownBy(() -> replica.query("", new byte[0])).isInstanceOf(MachineLostException.class);
        }
        machines.create();
        assertThat(sharedMemories()).isLessThanOrEqualTo(before + 1);
        machines.dispose();
        assertThat(sharedMemories()).isLessThanOrEqualTo(before);
    }

    private static long sharedMemories() throws IOException {
        try (Stream<String> maps = Files.lines(MAPS)) {
            return maps.filter(line -> line.contains("/dsfm-instance-")).count();
        }
    }

    private static Input submit(long client, long session, long number, int offset, int length) {
        return new Input.Submit(
                client, session, number, 0, false, offset, length, ReleaseLevel.LOCAL, Owner.NONE, null, "");
    }

    private InputBatch one(String text) {
        byte[] bytes = LedgerMachine.input(text);
        return InputBatch.of(
                1, ++index, 1_000, List.of(new Input.OpenSession(1, 1), submit(1, 1, 1, 0, bytes.length)), bytes);
    }

    private List<String> outcomes(Replica replica, InputBatch batch) {
        List<String> outcomes = new ArrayList<>();
        replica.execute(batch, outcome -> {
            learn(outcome);
            Response answer = outcome.response();
            outcomes.add(outcome.kind() + " " + outcome.position() + " " + outcome.number() + " " + outcome.detail()
                    + " " + outcome.chainDigest() + " " + outcome.stateDigest() + " "
                    + (answer == null ? "" : answer.requestNumber() + ":" + answer.outputDigest()));
        });
        return outcomes;
    }

    private void learn(Outcome outcome) {
        int client = (int) outcome.clientId();
        switch (outcome.kind()) {
            case SESSION_OPENED -> {
                sessions[client] = outcome.sessionId();
                numbers[client] = outcome.number();
            }
            case EXECUTED, SKIPPED -> numbers[client] = outcome.number();
            case OUT_OF_ORDER -> numbers[client] = outcome.detail() - 1;
            default -> {}
        }
    }

    private static byte[] snapshot(Replica replica) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        replica.writeSnapshot(out);
        return out.toByteArray();
    }

    private InputBatch batch(List<Input> inputs) {
        byte[] bytes = LedgerMachine.input("timer 5");
        return InputBatch.of(1, ++index, index * 2_000_000, inputs, bytes);
    }

    private List<Input> inputs(int count) {
        List<Input> inputs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int client = random.nextInt(1, numbers.length);
            switch (random.nextInt(40)) {
                case 0 -> inputs.add(new Input.OpenSession(client, random.nextInt(3)));
                case 1 -> inputs.add(new Input.FireTimers(random.nextInt(1, 5)));
                case 2 -> inputs.add(new Input.KeepAlive(client, sessions[client], Owner.NONE));
                case 3 -> numbers[client] += random.nextInt(-3, 3);
                case 4 -> inputs.add(new Input.CloseSession(client, sessions[client], Owner.NONE));
                default ->
                    inputs.add(new Input.Submit(
                            client,
                            sessions[client],
                            ++numbers[client],
                            0,
                            random.nextInt(20) == 0,
                            0,
                            random.nextInt(4) == 0 ? 7 : random.nextInt(6),
                            ReleaseLevel.LOCAL,
                            Owner.NONE,
                            null,
                            ""));
            }
        }
        return inputs;
    }
}
