package io.dsfm.ratis.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WorkloadFailoverTest {

    @Test
    void killsWhoeverLeadsAndStartsItAgain() throws InterruptedException {
        FakeSystem system = new FakeSystem(1_000);
        List<String> lines = new ArrayList<>();

        assertThat(new Workload(system, List.of(FakeSystem.numbers())).killLeaders(1, 1_000, lines::add))
                .singleElement()
                .satisfies(taken -> assertThat(taken).isPositive());

        assertThat(system.killsAndRestarts()).containsExactly(1, 1);
        assertThat(system.submittedBeforeKill()).isPositive();
        assertThat(lines).singleElement().asString().startsWith("fake, kill 1 of 1: ");
    }
}
