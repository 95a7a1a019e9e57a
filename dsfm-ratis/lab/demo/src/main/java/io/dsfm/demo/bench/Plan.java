package io.dsfm.demo.bench;

import io.dsfm.demo.bench.counter.CounterProvider;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.bench.Baseline;
import io.dsfm.ratis.bench.BenchOptions;
import io.dsfm.ratis.bench.EntryBounds;
import io.dsfm.ratis.bench.OptionCheck;
import io.dsfm.ratis.bench.Schedule;
import io.dsfm.ratis.bench.Subject;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Expands the command line into runs. The base run uses the first value of every option, and each further value adds a
 * run that changes only that option. All runs are repeated for each release level, durability and baseline.
 *
 * @param payloads input lengths in bytes; empty to send orders
 * @param nodes node counts: 1, 3 or 5
 * @param variants the value of {@code --variants}, or null for the default
 * @param levels release levels
 * @param durabilities {@code synced} or {@code relaxed}
 * @param baselines the plain Ratis configurations
 */
record Plan(
        List<Integer> payloads,
        List<Integer> clients,
        List<Integer> nodes,
        @Nullable String variants,
        Entries entries,
        List<String> levels,
        List<String> durabilities,
        List<Baseline> baselines) {

    /** The batching limits to try, as in {@link EntryBounds}. An empty list selects the node's default. */
    record Entries(List<Integer> inFlight, List<Integer> inputs, List<Integer> sizes) {

        private EntryBounds base() {
            EntryBounds defaults = EntryBounds.DEFAULT;
            return new EntryBounds(
                    inFlight.isEmpty() ? defaults.inFlight() : inFlight.get(0),
                    inputs.isEmpty() ? defaults.inputs() : inputs.get(0),
                    sizes.isEmpty() ? defaults.sizeBytes() : sizes.get(0));
        }
    }

    private static final int INSTANCES_MAX = 3;
    private static final String ENGINE_VARIANTS = "ladder+tree";
    private static final String COUNTER_VARIANTS = "words+powers";
    private static final List<Integer> NODES_ACCEPTED = List.of(1, 3, 5);

    /**
     * Returns the runs in order.
     *
     * @throws IllegalArgumentException naming the first invalid value
     */
    List<BenchOptions> runs(Schedule schedule) {
        requireOnce("payload", payloads);
        requireOnce("clients", clients);
        requireOnce("nodes", nodes);
        requireOnce("entries-in-flight", entries.inFlight);
        requireOnce("entry-inputs", entries.inputs);
        requireOnce("entry-bytes", entries.sizes);
        requireOnce("release", levels);
        requireOnce("durability", durabilities);
        nodes.forEach(count -> OptionCheck.require(NODES_ACCEPTED.contains(count), "nodes", count, "1, 3 or 5"));
        List<NodeConfig.Release> releases =
                levels.stream().map(NodeConfig.Release::parse).toList();
        List<Durability> disks = durabilities.stream()
                .map(name -> Durability.parse("durability", name))
                .toList();
        List<Subject> subjects = subjects(releases.get(0));
        List<BenchOptions> runs = new ArrayList<>();
        for (NodeConfig.Release release : releases) {
            for (Durability durability : disks) {
                for (Baseline baseline : baselines) {
                    subjects.forEach(subject ->
                            runs.add(new BenchOptions(subject.with(release), baseline, schedule, durability)));
                }
            }
        }
        return runs;
    }

    private List<Subject> subjects(NodeConfig.Release release) {
        boolean isCounter = !payloads.isEmpty();
        String application = isCounter ? CounterProvider.APPLICATION : MatchingApplication.NAME;
        String defaults = isCounter ? COUNTER_VARIANTS : ENGINE_VARIANTS;
        List<List<String>> instances = instances(application, variants == null ? defaults : variants);
        requireOnce("variants", instances);
        List<Integer> sizes = isCounter ? payloads : List.of(Subject.OWN_SIZES);
        Subject base = new Subject(
                application,
                sizes.get(0),
                Collections.nCopies(nodes.get(0), instances.get(0)),
                release,
                clients.get(0),
                entries.base());
        List<Subject> subjects = new ArrayList<>();
        subjects.add(base);
        rest(sizes).forEach(size -> subjects.add(base.withPayloadBytes(size)));
        rest(clients).forEach(count -> subjects.add(base.withClients(count)));
        rest(instances).forEach(of -> subjects.add(base.withVariants(Collections.nCopies(nodes.get(0), of))));
        rest(nodes).forEach(count -> subjects.add(base.withVariants(Collections.nCopies(count, instances.get(0)))));
        EntryBounds bounds = base.entries();
        rest(entries.inFlight).forEach(most -> subjects.add(base.with(bounds.withInFlight(most))));
        rest(entries.inputs).forEach(most -> subjects.add(base.with(bounds.withInputs(most))));
        rest(entries.sizes).forEach(most -> subjects.add(base.with(bounds.withSizeBytes(most))));
        return subjects;
    }

    /** Parses {@code --variants} into the instances of a node for each run. */
    private static List<List<String>> instances(String application, String text) {
        List<String> known = Variants.all().stream()
                .filter(provider -> provider.application().equals(application))
                .map(StateMachineProvider::variant)
                .distinct()
                .sorted()
                .toList();
        List<List<String>> parsed = new ArrayList<>();
        for (String one : text.split(",", -1)) {
            List<String> instances = List.of(one.split("\\+", -1));
            List<String> variants = instances.stream().map(Subject::variantOf).toList();
            String accepted =
                    "1 to " + INSTANCES_MAX + " of " + String.join(", ", known) + ", joined by '+' (the variants of "
                            + application + "); append " + Subject.PROCESS_SUFFIX + " to run one out of process";
            OptionCheck.require(
                    instances.size() <= INSTANCES_MAX && known.containsAll(variants), "variants", one, accepted);
            parsed.add(instances);
        }
        return parsed;
    }

    private static <T> List<T> rest(List<T> values) {
        return values.subList(Math.min(1, values.size()), values.size());
    }

    private static void requireOnce(String name, List<?> values) {
        OptionCheck.require(values.stream().distinct().count() == values.size(), name, values, "each value once");
    }
}
