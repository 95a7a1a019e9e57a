package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ErasTest {

    private static final long NOW_SECONDS = 1_800_000_000;
    private static final long RESTORED = Eras.nextTerm(7, NOW_SECONDS);

    private final List<Object> floors = new ArrayList<>();
    private Driver driver = new Driver(machine());

    @Test
    void onlyTheFirstInputOfAnEraAnnouncesIt() {
        driver.open(1);
        execute(NOW_SECONDS, 1, add(1)); // a restore by an earlier version
        execute(RESTORED, 2, add(2));
        execute(RESTORED + 1, 3, add(3));
        execute(Eras.nextTerm(RESTORED, NOW_SECONDS), 4, add(4));

        assertThat(RESTORED).isEqualTo(11_800_000_000L);
        assertThat(floors).containsExactly(2L, 4L);
    }

    @Test
    void theAnnouncementSurvivesASnapshotAndARollback() throws IOException {
        execute(RESTORED, 1, new Batches().add(new Input.OpenSession(1, 1)));
        assertThat(driver.snapshot()).startsWith(0, 0, 0, 101, 0, 0, 0, 1);

        driver = new Driver(Driver.restored(machine(), driver.snapshot()));
        driver.replica.mark();
        execute(RESTORED, 2, add(1));
        driver.replica.revertTo(1);
        execute(RESTORED + 1, 3, add(1));

        assertThat(floors).containsExactly(2L, 3L);
        assertThat(driver.snapshot()).startsWith(0, 0, 0, 1);
    }

    private static Batches add(long number) {
        return new Batches().submit(1, 1, number, 0, Counters.add(7, 1));
    }

    private void execute(long term, long micros, Batches inputs) {
        long index = driver.replica.lastIndex() + 1;
        driver.execute(InputBatchCodec.decode(
                term, index, inputs.build(index, micros * 1_000).bytes()));
    }

    private StateMachine machine() {
        StateMachine counters = new Counters.InArray();
        Class<?>[] types = {StateMachine.class, Revertible.class};
        return (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), types, (self, method, arguments) -> switch (method.getName()) {
                    case "onHistoryLost" -> floors.add(arguments[0]);
                    case "mark", "revertTo" -> null;
                    default -> method.invoke(counters, arguments);
                });
    }
}
