package io.dsfm.ratis.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.faults.Trial.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Interrupts each protocol at each of its messages, with each fault. A run without a fault finds the messages.
 *
 * <ul>
 *   <li>{@code -Ddsfm.cases=all} runs every case, and {@code -Ddsfm.cases=promote,remove/2} those that begin so. A whole
 *       case, as a failure prints it, runs alone. The default is a sample, and the cases that have found faults.
 *   <li>{@code -Ddsfm.seed=S} chooses the sample, and each case's release level and load.
 *   <li>{@code -Ddsfm.fault=cut-both} leaves out the other faults, and {@code -Ddsfm.percent=P} runs only that share of the cases.
 *   <li>{@code -Ddsfm.nodes=N} sets how many nodes run at a time.
 * </ul>
 */
final class Enumeration implements AutoCloseable {

    private static final String CASES = System.getProperty("dsfm.cases", "");
    private static final Fault FAULT = Optional.ofNullable(System.getProperty("dsfm.fault"))
            .map(name -> Fault.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_')))
            .orElse(null);
    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int PERCENT = Integer.getInteger("dsfm.percent", 100);
    /** How many nodes run at a time. They mostly wait for timeouts, so several share a core. */
    private static final int USUAL_NODES = 12 * Runtime.getRuntime().availableProcessors();

    private static final int NODES = Integer.getInteger("dsfm.nodes", USUAL_NODES);

    private static final int SAMPLE_PER_SIZE = 2;
    /** Scheduling may let a run take another path, which misses its point. */
    private static final int ATTEMPTS = 3;

    private final ExecutorService workers = Executors.newFixedThreadPool(NODES);
    private final Semaphore nodes = new Semaphore(NODES, true);
    private final AtomicInteger trials = new AtomicInteger();
    private final Path directory;
    private final BiFunction<Case, Path, Outcome> trial;

    /** {@code trial} runs one case in a directory of its own. */
    Enumeration(Path directory, BiFunction<Case, Path, Outcome> trial) {
        this.directory = directory;
        this.trial = trial;
    }

    /**
     * Runs the selected cases, and fails if any of them does.
     *
     * @param first runs alone, because it loads the classes, which would stall many cases at the same time
     * @param isSampled which runs without a fault the default sample takes its cases from
     * @param always the cases that run with every sample
     */
    void run(List<Protocol> protocols, Case first, Predicate<Case> isSampled, List<String> always) {
        List<String> selected = CASES.isEmpty() || CASES.equals("all") ? List.of("") : List.of(CASES.split(",", -1));
        assertThat(run(first).failure()).isNull();
        List<Outcome> outcomes =
                new ArrayList<>(runAll("without faults", withoutFaults(protocols, isSampled, selected)));
        List<Case> cases = new ArrayList<>();
        outcomes.forEach(outcome -> cases.addAll(withFaults(outcome)));
        Stream<String> named = CASES.isEmpty() ? always.stream() : selected.stream();
        named.filter(Enumeration::isWhole)
                .map(Case::parse)
                .filter(test -> protocols.contains(test.protocol()))
                .forEach(cases::add);
        Collections.shuffle(cases, new Random(SEED)); // spreads the load
        if (!CASES.isEmpty()) {
            report("cases with faults: " + countByProtocol(cases));
            cases.subList(cases.size() * PERCENT / 100, cases.size()).clear();
            // One protocol after the other, so that an interrupted run has a verdict on some.
            cases.sort(Comparator.comparingInt((Case test) -> selected.indexOf(Case.name(test.protocol())))
                    .thenComparing(Case::protocol));
        }
        List<Outcome> faulty = runAll("with faults", cases);
        outcomes.addAll(faulty);

        List<Case> missed = faulty.stream()
                .filter(outcome -> outcome.test().fault() != null && !outcome.isInjected())
                .map(Outcome::test)
                .toList();
        report(outcomes.size() + " cases, of which " + missed.size() + " missed their message: " + missed);
        assertThat(outcomes).as("the cases that match '%s'", CASES).isNotEmpty();
        assertThat(outcomes.stream()
                        .filter(outcome -> outcome.failure() != null)
                        .map(Enumeration::describe))
                .isEmpty();
        // After an election in a run without a fault, its sample may have points that no other run passes.
        int missedMax = Math.max(CASES.isEmpty() ? SAMPLE_PER_SIZE : 0, faulty.size() / 10);
        // A race, by design, has other messages each time that the other side wins.
        assertThat(missed.stream().filter(test -> test.protocol() != Protocol.LATE))
                .as("cases that missed their message")
                .hasSizeLessThanOrEqualTo(missedMax);
    }

    private static boolean isWhole(String text) {
        return text.split("/", -1).length > 2;
    }

    private static List<Case> withoutFaults(
            List<Protocol> protocols, Predicate<Case> isSampled, List<String> selected) {
        return protocols.stream()
                .flatMap(Case::allOf)
                .filter(test -> !CASES.isEmpty() || isSampled.test(test))
                .filter(test -> selected.stream()
                        .anyMatch(start -> start.isEmpty()
                                || !isWhole(start) && test.toString().matches(Pattern.quote(start) + "[/+].*")))
                .toList();
    }

    private static List<Case> withFaults(Outcome run) {
        List<Case> cases = new ArrayList<>();
        for (Point point : run.passed()) {
            Stream.of(Fault.values())
                    .filter(fault -> fault.appliesTo(run.test().protocol(), point) && (FAULT == null || fault == FAULT))
                    .forEach(fault -> cases.add(run.test().with(point, fault, SEED)));
        }
        if (!CASES.isEmpty()) {
            return cases;
        }
        cases.sort((one, other) -> one.toString().compareTo(other.toString()));
        Collections.shuffle(cases, new Random(SEED * 31 + run.test().toString().hashCode()));
        return cases.subList(0, Math.min(SAMPLE_PER_SIZE, cases.size()));
    }

    private static Map<String, Long> countByProtocol(List<Case> cases) {
        return cases.stream()
                .collect(
                        Collectors.groupingBy(test -> Case.name(test.protocol()), TreeMap::new, Collectors.counting()));
    }

    private List<Outcome> runAll(String what, List<Case> cases) {
        Map<String, Long> totals = countByProtocol(cases);
        Map<String, Long> ended = new ConcurrentHashMap<>();
        List<CompletableFuture<Outcome>> outcomes = cases.stream()
                .map(test -> CompletableFuture.supplyAsync(() -> run(test), workers)
                        .whenComplete((outcome, failure) -> {
                            String protocol = Case.name(test.protocol());
                            long count = ended.merge(protocol, 1L, Long::sum);
                            if (count % 50 == 0 || count == totals.get(protocol)) {
                                report(protocol + ": " + count + " of " + totals.get(protocol) + " cases " + what);
                            }
                        }))
                .toList();
        return outcomes.stream().map(CompletableFuture::join).toList();
    }

    private Outcome run(Case test) {
        for (int attempt = 1; ; attempt++) {
            Outcome outcome = runOnce(test);
            if (outcome.failure() != null) {
                System.out.println(describe(outcome));
                return outcome;
            }
            if (test.fault() == null || outcome.isInjected() || attempt == ATTEMPTS) {
                return outcome;
            }
        }
    }

    private Outcome runOnce(Case test) {
        // Under a higher load, a run without a fault would find the messages of spurious elections.
        int weight = test.fault() == null ? Math.max(1, NODES / USUAL_NODES) : 1;
        int share = Math.min(weight * test.protocol().nodes(test.voters()), NODES);
        nodes.acquireUninterruptibly(share);
        try {
            return trial.apply(test, directory.resolve("case-" + trials.incrementAndGet()));
        } finally {
            nodes.release(share);
        }
    }

    private static String describe(Outcome failed) {
        return "FAILED: .ci/enumerate-faults " + failed.test() + "  # " + failed.failure();
    }

    private static void report(String line) {
        System.out.println("progress: " + line);
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
