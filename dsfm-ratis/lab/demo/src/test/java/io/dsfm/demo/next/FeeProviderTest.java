package io.dsfm.demo.next;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import io.dsfm.statemachine.testkit.InputSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Version 6 is version 5 with fees, and takes over its state. */
final class FeeProviderTest {

    private static final long SEED = 7;
    private static final int ORDERS = 3_000;

    private final GeneratedFlow flow = new GeneratedFlow(SEED, Long.MAX_VALUE);
    private long sequence;

    /** The same fees on another engine. */
    private static final class OnLadder extends FeeProvider {
        @Override
        public String variant() {
            return "ladder";
        }

        @Override
        public StateMachine create() {
            return new FeeEngine(new LadderProvider().create());
        }
    }

    private static final class Collected implements Outputs {
        private byte[] reply = new byte[0];
        private final List<Event> events = new ArrayList<>();
        private final List<TimerChange> timers = new ArrayList<>();

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            reply = Arrays.copyOfRange(bytes, offset, offset + length);
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            events.add(new Event(type, Arrays.copyOfRange(bytes, offset, offset + length)));
        }

        @Override
        public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
            events.add(new Event(type, Arrays.copyOfRange(bytes, offset, offset + length), audience));
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            timers.add(new TimerChange(timerId, true, deadlineNanos));
        }

        @Override
        public void cancelTimer(long timerId) {
            timers.add(new TimerChange(timerId, false, 0));
        }

        Given given() {
            return new Given(reply, events, timers);
        }
    }

    private record Context(long sequence) implements InputContext {
        @Override
        public long index() {
            return sequence;
        }

        @Override
        public long timestampNanos() {
            return sequence;
        }

        @Override
        public long clientId() {
            return 1 + sequence % 3;
        }
    }

    private Given execute(StateMachine machine, byte[] input) {
        Collected collected = new Collected();
        machine.execute(new Context(sequence), ByteBuffer.wrap(input).asReadOnlyBuffer(), collected);
        return collected.given();
    }

    private byte[] next() {
        sequence++;
        return Objects.requireNonNull(flow.next());
    }

    private static byte[] snapshot(StateMachine machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.writeSnapshot(out);
        return out.toByteArray();
    }

    @Test
    void keepsTheContract() {
        StateMachineTestKit.of(new FeeProvider.Second(), new OnLadder())
                .inputs(() -> new InputSource() {
                    private final GeneratedFlow orders = new GeneratedFlow(SEED, Long.MAX_VALUE);

                    @Override
                    public byte[] next(SeededRandom random) {
                        return Objects.requireNonNull(orders.next());
                    }
                })
                .count(20_000)
                .inThisProcessOnly()
                .run();
    }

    @Test
    void differsFromTheVersionBeforeInFeesAlone() throws IOException {
        StateMachine before = new TreeProvider().create();
        for (int i = 0; i < ORDERS; i++) {
            execute(before, next());
        }
        FeeProvider release = new FeeProvider.Second();
        assertThat(release.readsSnapshotsOf(MatchingApplication.SPECIFICATION_VERSION))
                .isTrue();
        StateMachine after = release.create();
        after.restoreSnapshot(MatchingApplication.SPECIFICATION_VERSION, new ByteArrayInputStream(snapshot(before)));

        int different = 0;
        for (int i = 0; i < ORDERS; i++) {
            byte[] input = next();
            Given earlier = execute(before, input);
            Given later = execute(after, input);
            if (!earlier.equals(later)) {
                different++;
                assertThat(release.intentOf(new VersionDifference(5, false, 0, input, earlier, later)))
                        .isEqualTo(Intent.INTENDED_AND_CONTAINED);
            }
        }
        assertThat(different).isGreaterThan(ORDERS / 20);

        StateMachine again = release.create();
        again.restoreSnapshot(new ByteArrayInputStream(snapshot(after)));
        assertThat(again.digest()).isEqualTo(after.digest());
        assertThat(snapshot(again)).isEqualTo(snapshot(after));
        assertThatThrownBy(() -> release.create().restoreSnapshot(1, new ByteArrayInputStream(snapshot(before))))
                .hasMessageContaining("accepted: 5");
    }

    @Test
    void theFirstReleaseIsWrongAtOneOrder() {
        StateMachine before = new TreeProvider().create();
        StateMachine after = new FeeProvider.First().create();
        for (int i = 0; i < ORDERS; i++) {
            byte[] input = next();
            execute(before, input);
            execute(after, input);
        }
        byte[] input = InjectedFault.FILLS_WRONGLY.order();

        Given earlier = execute(before, input);
        Given later = execute(after, input);

        assertThat(new FeeProvider.First().intentOf(new VersionDifference(5, false, 0, input, earlier, later)))
                .isEqualTo(Intent.UNINTENDED);
    }
}
