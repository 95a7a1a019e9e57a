package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.node.Races.Race;
import io.dsfm.ratis.node.Races.Step;
import io.dsfm.ratis.pause.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs a race to list its lock boundaries, and then again for each of them with a thread held there. */
public final class RaceExplorer implements Callable<Void> {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final String ONLY = System.getProperty("dsfm.pause", "");

    /** The longest pause. It ends earlier if the second operation finishes, or may be waiting for the held thread. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(Long.getLong("dsfm.pauseMillis", 1_000));

    private static final Duration GRACE = PAUSE_MAX.dividedBy(5);
    /** Lets a resumed thread get ahead of the healing, which could otherwise repair what it is about to break. */
    private static final Duration HEAD_START = PAUSE_MAX.dividedBy(50);

    private final Races races;
    private final Path directory;
    private final RacingGroup group = new RacingGroup();

    public RaceExplorer(String race, Path directory) {
        this.races = Races.valueOf(race);
        this.directory = directory;
    }

    @Override
    public Void call() throws Exception {
        try (group) {
            group.start(directory, races.nodes, races.release);
            Set<String> boundaries = new TreeSet<>(run("").passed());
            boundaries.addAll(run("").passed()); // timing decides which paths a run takes
            List<String> candidates = ONLY.isEmpty() ? shuffle(boundaries) : List.of(ONLY);
            long startNanos = System.nanoTime();
            int wanted = Integer.getInteger("dsfm.pauses", races.pauses);
            int tried = 0;
            int reached = 0;
            for (; tried < candidates.size() && reached < wanted; tried++) {
                reached += run(candidates.get(tried)).isReached() ? 1 : 0;
            }
            System.out.printf(
                    "%s: boundaries=%d, tried=%d, reached=%d, seconds=%d%n",
                    races,
                    boundaries.size(),
                    tried,
                    reached,
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
            assertThat(reached).as("pauses that a thread reached").isPositive();
            return null;
        }
    }

    private static List<String> shuffle(Set<String> boundaries) {
        List<String> shuffled = new ArrayList<>(boundaries);
        Collections.shuffle(shuffled, new Random(SEED));
        return shuffled;
    }

    private Pause run(String boundary) throws Exception {
        List<String> nodes = group.byRole();
        group.steerFor(PAUSE_MAX.multipliedBy(10));
        Race race = races.prepare(group, nodes.get(0), nodes.get(1), nodes.subList(2, nodes.size()));
        Pause pause = Pause.open(race.node(), race.operation(), boundary);
        try {
            interleave(race, pause);
            group.healAndCheck();
            return pause;
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "repeat with: mvn test -pl dsfm-ratis/node -am -Dtest=InterleavingTest"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Ddsfm.race=" + races + " -Ddsfm.pause="
                            + boundary + "\n" + e + "\n" + race.node() + " was held at\n" + pause.stack(),
                    e);
        }
    }

    private void interleave(Race race, Pause pause) throws Exception {
        List<Future<?>> steps = new ArrayList<>();
        try (pause) {
            group.steerFor(PAUSE_MAX.multipliedBy(10));
            Future<?> first = start(race.first());
            steps.add(first);
            group.await(() -> pause.isReached() || first.isDone());
            if (!pause.isReached()) {
                LockSupport.parkNanos(HEAD_START.toNanos()); // the operation may outlast its visible effect
            }
            if (pause.isReached()) {
                group.steerFor(PAUSE_MAX.multipliedBy(10));
                steps.add(start(race.second()));
                hold(pause, steps.get(1));
            }
        }
        group.steerFor(GRACE);
        for (Future<?> step : steps) {
            step.get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        group.steerFor(GRACE);
        group.awaitFlushed();
        LockSupport.parkNanos(HEAD_START.toNanos());
    }

    private static void hold(Pause pause, Future<?> second) {
        long endNanos = System.nanoTime() + PAUSE_MAX.toNanos();
        while (!second.isDone() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(5_000_000);
            if (endNanos - System.nanoTime() > GRACE.toNanos() && pause.isBlockingOthers()) {
                endNanos = System.nanoTime() + GRACE.toNanos();
            }
        }
    }

    private Future<?> start(Step step) {
        return group.async(() -> {
            step.run();
            return null;
        });
    }
}
