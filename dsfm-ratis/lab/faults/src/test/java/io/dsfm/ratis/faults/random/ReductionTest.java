package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReductionTest {

    private final Plan plan = LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(Planner::draw)
            .filter(drawn -> drawn.steps().size() >= 12)
            .findFirst()
            .orElseThrow();

    @Test
    void keepsOnlyTheStepsThatTheFailureNeeds() {
        List<Step> needed = List.of(plan.steps().get(2), plan.steps().get(9));

        Plan reduced = Reduction.of(plan, 100, smaller -> smaller.steps().containsAll(needed));

        assertThat(reduced.steps()).isEqualTo(needed);
    }

    @Test
    void keepsAScheduleThatDoesNotFailAgainWithinTheLimit() {
        List<Plan> tried = new ArrayList<>();

        Plan reduced = Reduction.of(plan, 5, smaller -> {
            tried.add(smaller);
            return false;
        });

        assertThat(reduced).isEqualTo(plan);
        assertThat(tried).hasSize(5).doesNotHaveDuplicates();
    }
}
