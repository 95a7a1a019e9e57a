package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Code;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.util.Comparator;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Random writes, steps and version changes against a model. One machine takes over and rolls back, the other restores. */
abstract class IndexModelContract {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int IDS = 900;

    private final Random random = new Random(SEED);
    private final TreeMap<Integer, String> model = new TreeMap<>();
    private Driver tested = Driver.of(Indexed.None.class, engine());
    private Driver restored = Driver.of(Indexed.None.class, "heap");
    private int version = 1;

    /** A changed function may go unnoticed until the check has ended. */
    private boolean isSuspect;

    private boolean mustBeComplete;

    protected abstract String engine();

    @AfterEach
    void close() {
        tested.close();
        restored.close();
    }

    @Test
    void anIndexEqualsTheModelOrRejectsReads() throws IOException {
        write(IDS);
        for (int turn = 1; turn <= 800; turn++) {
            switch (random.nextInt(16)) {
                case 0 -> activate(1 + (version + random.nextInt(4)) % 5);
                case 1 -> restored.restore(restored.snapshot());
                case 2 -> speculate(turn);
                case 3, 4, 5, 6, 7 -> write(10);
                default -> {
                    if (version != 1 || turn > 400) { // an older library takes no steps
                        tested.fire(StateMachine.BACKGROUND_TIMER_ID);
                        restored.fire(StateMachine.BACKGROUND_TIMER_ID);
                    }
                }
            }
            compare("turn " + turn + ", repeat with -Ddsfm.seed=" + SEED);
        }
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            int id = random.nextInt(IDS);
            String letter = random.nextInt(150) == 0 ? "z" : String.valueOf("ab-".charAt(random.nextInt(3)));
            String text = letter.repeat(random.nextInt(200) == 0 ? 300_000 : random.nextInt(5));
            assertThat(tested.submit("Run", note(id + "=" + text)).reply().code())
                    .isNull();
            restored.submit("Run", note(id + "=" + text));
            model.compute(id, (key, old) -> text.isEmpty() ? null : text);
        }
    }

    private void speculate(long point) {
        tested.revertible().mark(point);
        tested.fire(StateMachine.BACKGROUND_TIMER_ID);
        tested.submit("Run", note(random.nextInt(IDS) + "=q"));
        tested.fire(StateMachine.BACKGROUND_TIMER_ID);
        tested.revertible().revertTo(point);
    }

    private void activate(int next) throws IOException {
        try (Driver one = tested;
                Driver other = restored) {
            tested = Driver.of(Indexed.VERSIONS.get(next - 1), engine());
            tested.takeOver(version, one);
            restored = Driver.of(Indexed.VERSIONS.get(next - 1), "heap");
            restored.restore(version, other.snapshot());
        }
        isSuspect = version != 1 && (isSuspect || version > 3 || next > 3);
        mustBeComplete &= version != 1 && !isSuspect;
        version = next;
    }

    private void compare(String where) throws IOException {
        assertThat(tested.digest()).as(where).isEqualTo(restored.digest());
        isSuspect &= tested.machine.hasBackgroundWork();
        mustBeComplete |= !tested.machine.hasBackgroundWork();
        if (version == 1 || isSuspect) {
            return;
        }
        Reply reply = tested.query("Read", note("all"));
        if (mustBeComplete || reply.code() != Code.FAILED_PRECONDITION) {
            var expected = model.keySet().stream()
                    .filter(id -> Indexed.keyOf(version, model.get(id)) != null)
                    .sorted(Comparator.comparing((Integer id) ->
                                    Indexed.keyOf(version, model.get(id)).first())
                            .thenComparingInt(id -> model.get(id).length()));
            assertThat(Note.parseFrom(reply.response()).getText())
                    .as(where)
                    .isEqualTo(expected.toList().toString());
        }
    }
}
