package io.dsfm.ratis.core.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Thousands of groups, each from its seed: those of ten seconds, ten thousand at least; or as many of each fault profile as
 * {@code -Ddsfm.seeds} says; or the one that {@code -Ddsfm.seed} names, in the fault profile that {@code -Ddsfm.faults} names.
 */
@Tag("slow")
final class SimulationTest {

    private static final Long SEED = Long.getLong("dsfm.seed");
    private static final Long SEEDS = Long.getLong("dsfm.seeds");
    private static final FaultProfile FAULTS =
            FaultProfile.valueOf(System.getProperty("dsfm.faults", System.getProperty("dsfm.weather", "ANY")));

    private static final int SEEDS_MIN = 10_000;
    private static final long NANOS = 10_000_000_000L;
    /** How long a wrong rule may go unnoticed. */
    private static final int SEEDS_TO_FIND = 400_000;
    /** Where to begin with those that go unnoticed for many seeds: some before the first one that finds them. */
    private static final Map<String, Long> RARE = Map.of(
            "a recovering node writes down only what it has now", 42_000L,
            "an entry of an older term is covered on its own", 5_000L,
            "what waits leaves as committed while a snapshot is loaded", 4_500L,
            "a node that is stopped before it has flushed says that it forgot nothing", 3_300L,
            "a node forgets the acknowledgement that it wrote down", 2_150L,
            "a recovering node stands", 2_150L,
            "a new leader does not ask what became of what it has executed", 1_800L,
            "an answer is shown that was given from what was truncated", 1_750L,
            "a log with nothing behind its snapshot ends nowhere", 850L,
            "a restoring node campaigns as if it had restored its snapshot", 820L);

    @Test
    void noPromiseIsBroken() throws InterruptedException {
        if (SEED != null) {
            Rules.soundIn(FAULTS).forEach(rules -> Runs.run(SEED, rules));
            return;
        }
        long startNanos = System.nanoTime();
        long run = 0;
        long limitNanos = startNanos;
        List<Rules> all = Stream.of(FaultProfile.values())
                .flatMap(faults -> Rules.soundIn(faults).stream())
                .toList();
        for (Rules rules : all) {
            limitNanos += NANOS / all.size();
            long limit = limitNanos;
            run += Runs.until(
                    rules,
                    seed -> SEEDS != null
                            ? seed > SEEDS
                            : seed > SEEDS_MIN / all.size() && System.nanoTime() - limit > 0);
        }
        long nanos = System.nanoTime() - startNanos;
        System.out.println("simulated " + run + " groups, " + run * 60_000_000_000L / nanos + " a minute");
    }

    static Stream<String> wrongRules() {
        return SEED != null ? Stream.of() : InjectedBugs.all().keySet().stream();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("wrongRules")
    void aWrongRuleIsFound(String name) {
        Map<String, Rules> all = InjectedBugs.all();
        long first = RARE.getOrDefault(name, 1L);

        AssertionError found = catchThrowableOfType(
                AssertionError.class, () -> Runs.from(first, all.get(name), seed -> seed > SEEDS_TO_FIND));

        assertThat(found).as(name).isNotNull();
        assertThat(found).hasMessageContaining("failed with seed ").hasMessageContaining("-Ddsfm.seed=");
        System.out.println("found that " + name + ": "
                + found.getMessage().lines().findFirst().orElseThrow());
    }

    @Test
    void theRulesOfVersion1GiveOneSequenceTwoResults() {
        Rules rules = new Rules().withoutCheckpoints().in(FaultProfile.VARIANTS);

        assertThat(catchThrowableOfType(
                        AssertionError.class,
                        () -> LongStream.rangeClosed(1, 100).forEach(seed -> Runs.run(seed, rules))))
                .hasMessageContaining("a result contradicts one that left");
    }

    @Test
    void faultyVariantsWinRacesAndCaretakersLead() {
        long choices = 0;
        long caretakers = 0;
        long halts = 0;
        for (long seed = 1; seed <= 200; seed++) {
            Simulation simulation = new Simulation(seed, new Rules().in(FaultProfile.VARIANTS));
            simulation.run();
            choices += simulation.checker.revokingChoices;
            caretakers += simulation.checker.caretakers;
            halts += simulation.checker.halts;
        }
        assertThat(choices).isGreaterThan(10);
        assertThat(caretakers).isGreaterThan(5);
        assertThat(halts).isPositive();
    }

    @Test
    void theRareOnesAreAmongThem() {
        assertThat(InjectedBugs.all()).containsKeys(RARE.keySet().toArray(String[]::new));
    }

    @Test
    void oneSeedIsOneRun() {
        Simulation one = new Simulation(7, new Rules());
        Simulation other = new Simulation(7, new Rules());
        one.run();
        other.run();

        assertThat(other.describe()).isEqualTo(one.describe());
        assertThat(other.checker.results()).isEqualTo(one.checker.results());
    }

    @Test
    void restoringNodesVoteAndCompleteQuorums() {
        long votes = 0;
        long commits = 0;
        for (long seed = 1; seed <= 400; seed++) {
            Simulation simulation = new Simulation(seed, new Rules().in(FaultProfile.RESTORE));
            simulation.run();
            votes += simulation.checker.votesWhileRestoring;
            commits += simulation.checker.commitsNeedingRestoring;
        }
        assertThat(votes).isGreaterThan(10);
        assertThat(commits).isGreaterThan(10);
    }

    /** A simulation in which nothing happens finds nothing. */
    @Test
    void theGroupsHaveEventfulLives() {
        long results = 0;
        long elections = 0;
        long settled = 0;
        long answers = 0;
        for (long seed = 1; seed <= 400; seed++) {
            Simulation simulation = new Simulation(seed, new Rules());
            simulation.run();
            results += simulation.checker.results();
            elections += simulation.checker.elections;
            settled += simulation.checker.settled;
            answers += simulation.checker.answers;
        }
        assertThat(results).isGreaterThan(400 * 20L);
        assertThat(elections).isGreaterThan(400);
        assertThat(settled).isGreaterThan(400 * 5L);
        assertThat(answers).isGreaterThan(40);
    }
}
