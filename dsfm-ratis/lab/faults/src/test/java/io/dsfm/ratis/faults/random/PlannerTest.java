package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlannerTest {

    private static final List<Plan> PLANS =
            LongStream.rangeClosed(1, 40_000).mapToObj(Planner::draw).toList();

    @Test
    void aSeedAlwaysDrawsTheSamePlan() {
        PLANS.subList(0, 100)
                .forEach(plan -> assertThat(Planner.draw(plan.seed())).isEqualTo(plan));
    }

    @Test
    void drawsEveryKindOfGroup() {
        long groups = PLANS.stream()
                .map(plan ->
                        List.of(plan.layout(), plan.policy(), plan.release(), plan.voters(), plan.has(Trait.SERVICE)))
                .distinct()
                .count();

        int policies = Stream.of(Layout.values())
                .mapToInt(layout -> layout.policies.size())
                .sum();
        assertThat(groups).isEqualTo(2L * 2 * policies * Release.values().length);
    }

    @Test
    void aThirdOfThePlansRunWhatMostUsersRun() {
        List<Plan> usual =
                PLANS.stream().filter(plan -> plan.has(Trait.DEFAULTS)).toList();

        assertThat(usual.size() * 100 / PLANS.size()).isBetween(31, 35);
        assertThat(usual)
                .allMatch(plan -> plan.layout() == Layout.SINGLE
                        && plan.release() == Release.COMMITTED
                        && plan.bugs().isEmpty());
    }

    @Test
    void drawsEveryActionAndTrait() {
        assertThat(PLANS.stream()
                        .flatMap(plan -> plan.steps().stream())
                        .map(Step::action)
                        .distinct())
                .containsExactlyInAnyOrder(Action.values());
        assertThat(PLANS.stream().flatMap(plan -> plan.traits().stream()).distinct())
                .containsExactlyInAnyOrder(Trait.values());
    }

    /** The deprecated methods are internal to services, and {@code allowsLocalSnapshots} declares a constant. */
    @Test
    void drawsABugInEveryMethodOfTheSpi() {
        Set<String> kinds = PLANS.stream()
                .flatMap(plan -> plan.bugs().stream())
                .map(Bug::kind)
                .collect(Collectors.toSet());

        Stream.of(StateMachine.class, Revertible.class, Freezable.class, Freezable.View.class, Transferable.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(method -> !method.isAnnotationPresent(Deprecated.class))
                .map(Method::getName)
                .filter(name -> !name.equals("allowsLocalSnapshots"))
                .forEach(name -> assertThat(kinds).contains("throwing " + name, "hanging " + name, "slow " + name));
    }
}
