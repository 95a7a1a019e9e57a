package io.dsfm.ratis.core.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates thousands of groups, each from its seed. {@code -Ddsfm.seeds} sets their number per fault profile, and
 * {@code -Ddsfm.seed} with {@code -Ddsfm.faults} repeats one run.
 */
@Tag("slow")
final class SimulationTest {

    private static final Long SEED = Long.getLong("dsfm.seed");
    private static final long SEEDS = Long.getLong("dsfm.seeds", 250);
    private static final FaultProfile FAULTS =
            FaultProfile.valueOf(System.getProperty("dsfm.faults", System.getProperty("dsfm.weather", "ANY")));

    private static final int EXTENDED_SEEDS = 500;
    /** How long a wrong rule may go unnoticed. */
    private static final int SEEDS_TO_FIND = 400_000;
    /** The seeds that find the rarer bugs. If a change outdates one, the search continues and prints the next. */
    private static final Map<String, Long> RARE = Map.ofEntries(
            Map.entry("a recovering node writes down only what it has now", 42_115L),
            Map.entry("an entry of an older term is covered on its own", 5_008L),
            Map.entry("what waits leaves as committed while a snapshot is loaded", 4_627L),
            Map.entry("a node that is stopped before it has flushed says that it forgot nothing", 3_397L),
            Map.entry("a recovering node stands", 2_255L),
            Map.entry("a node forgets the acknowledgement that it wrote down", 2_255L),
            Map.entry("a new leader does not ask what became of what it has executed", 1_869L),
            Map.entry("an answer is shown that was given from what was truncated", 1_802L),
            Map.entry("a log with nothing behind its snapshot ends nowhere", 909L),
            Map.entry("a restoring node campaigns as if it had restored its snapshot", 877L),
            Map.entry("a restoring node does not ask what a candidate has executed", 683L),
            Map.entry("a candidate need not have executed its own log", 645L),
            Map.entry("a demand that is void is learnt again", 376L),
            Map.entry("what comes in while a snapshot is loaded is forgotten", 360L),
            Map.entry("the nodes that vote change before what has left is committed", 233L),
            Map.entry("a query sees what is committed, and not what is covered", 188L),
            Map.entry("the watermark goes down", 176L),
            Map.entry("what the old voters cover during a change leaves after it", 92L),
            Map.entry("coverage is counted by the old voters until the new ones are in force", 92L));

    @Test
    void noPromiseIsBroken() throws InterruptedException {
        if (SEED != null) {
            Rules.soundIn(FAULTS).forEach(rules -> Runs.run(SEED, rules));
            return;
        }
        runSoundRules(1, SEEDS);
    }

    @Test
    @Tag("extended")
    void noPromiseIsBrokenInFurtherSeeds() throws InterruptedException {
        if (SEED == null) {
            runSoundRules(SEEDS + 1, EXTENDED_SEEDS);
        }
    }

    private static void runSoundRules(long firstSeed, long lastSeed) throws InterruptedException {
        for (FaultProfile faults : FaultProfile.values()) {
            for (Rules rules : Rules.soundIn(faults)) {
                Runs.from(firstSeed, rules, seed -> seed > lastSeed);
            }
        }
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
        for (long seed = 1; seed <= 200 && (choices <= 10 || caretakers <= 5 || halts == 0); seed++) {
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
        for (long seed = 1; seed <= 400 && (votes <= 10 || commits <= 10); seed++) {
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
