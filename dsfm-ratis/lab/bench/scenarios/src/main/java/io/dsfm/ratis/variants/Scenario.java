package io.dsfm.ratis.variants;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cause of pauses, and the instances that race to hide it.
 *
 * <p>The Parallel collector's old generation has little room, so that a short run includes each kind of collection. That room is
 * less than the heap limit leaves, so the limit is off there.
 */
@SuppressWarnings("ImmutableEnumChecker") // the fields are immutable records, which the checker cannot tell
enum Scenario {
    PARALLEL(Workload.OBJECTS, staggered("-XX:+UseParallelGC", "-Xms1320m", "-Xmx1320m", "-Ddsfm.heap-limit=off")),
    G1(Workload.OBJECTS, staggered("-XX:+UseG1GC", "-Xms2g", "-Xmx2g")),
    /** The alternative to a race. Without the interval, a short run might include no collection of the old generation. */
    ZGC(Workload.OBJECTS, objects("alone", "-XX:+UseZGC", "-Xms2g", "-Xmx2g", "-XX:ZCollectionInterval=10")),
    ENGINES(
            Workload.TABLE,
            instance("heap", "heap", Map.of(), "-XX:+UseG1GC", "-Xms2g", "-Xmx2g", "-Xmn64m"),
            instance(
                    "disk",
                    "disk",
                    Map.of(
                            "directory",
                            ScenarioCommand.scratchDirectory().resolve("tables").toString()),
                    "-XX:+UseG1GC",
                    "-Xms256m",
                    "-Xmx256m")),
    RESIZE(Workload.IDS, ids("a", "0.75"), ids("b", "0.55")),
    /** The first seconds of a service, with and without an AOT cache that was trained on the same load. */
    COLD(Workload.EMPTY_TABLE, cold("aot", "-XX:AOTCache=" + aotCache()), cold("jit", "-Xshare:auto"));

    final Workload workload;
    private final List<InstanceProfile> instances;

    Scenario(Workload workload, InstanceProfile... instances) {
        this.workload = workload;
        this.instances = List.of(instances);
    }

    private static InstanceProfile objects(String name, String... options) {
        return instance(DocumentMap.VARIANT, name, Map.of(), options);
    }

    /** The pair that {@code stagger: on} makes of one instance. */
    private static InstanceProfile[] staggered(String... options) {
        return new InstanceProfile[] {objects("a", numbered(options, 1)), objects("b", numbered(options, 2))};
    }

    private static String[] numbered(String[] options, int number) {
        return Stream.concat(Stream.of(options), Stream.of(ProcessOptions.STAGGER + number + "/2"))
                .toArray(String[]::new);
    }

    private static InstanceProfile cold(String name, String cacheOption) {
        return instance("heap", name, Map.of(), "-XX:+UseG1GC", "-Xms512m", "-Xmx512m", cacheOption);
    }

    static Path aotCache() {
        return ScenarioCommand.scratchDirectory().resolve("instance.aot");
    }

    /** The setup whose instance writes the {@link #aotCache} when it exits. */
    static Setup training() {
        return new Setup(COLD, List.of(cold("training", "-XX:AOTCacheOutput=" + aotCache())));
    }

    private static InstanceProfile ids(String name, String loadFactor) {
        return instance(IdSet.VARIANT, name, Map.of(IdSet.LOAD_FACTOR, loadFactor), "-XX:+UseG1GC", "-Xms1g", "-Xmx1g");
    }

    private static InstanceProfile instance(
            String variant, String name, Map<String, String> settings, String... options) {
        return new InstanceProfile(variant, name, settings, ProcessOptions.of(options));
    }

    /** Whether each instance is confined to one core. An alternative to the race gets the cores of both instances. */
    boolean isRace() {
        return instances.size() > 1;
    }

    List<Setup> singles() {
        return instances.stream()
                .map(instance -> new Setup(this, List.of(instance)))
                .toList();
    }

    /** The different instances together. Only for a {@linkplain #isRace race}. */
    Setup pair() {
        return new Setup(this, instances);
    }

    /** Each instance alone, two identical ones if the race is within a variant, and the pair. */
    List<Setup> setups() {
        List<Setup> setups = new ArrayList<>(singles());
        if (isRace()) {
            InstanceProfile first = instances.get(0);
            if (this != COLD && first.variant().equals(instances.get(1).variant())) {
                setups.add(new Setup(this, List.of(first, first)));
            }
            setups.add(pair());
        }
        return setups;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }
}
