package io.dsfm.check.judge;

import io.dsfm.check.project.Application;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replays the log in ways that must all give the same transcript. Each trial changes one thing, and assumes that the ones
 * before it have passed, so the first that differs tells the kind of mistake:
 *
 * <ol>
 *   <li>a new class loader: something outside the input, such as the clock;
 *   <li>the clients' queries in between: a query that writes;
 *   <li>a class loader that has run the log before: a static field;
 *   <li>another variant;
 *   <li>restores from snapshots, within a variant and then between them;
 *   <li>rollbacks;
 *   <li>frozen views and checkpoints that are read after further inputs.
 * </ol>
 *
 * <p>The nodes meet these conditions only by chance, and cannot say which one mattered.
 */
final class ReplayTrials {

    private final Application application;
    private final Replays replays;
    private final Culprits culprits;
    private final Consumer<String> progress;

    ReplayTrials(Application application, Replays replays, Culprits culprits, Consumer<String> progress) {
        this.application = application;
        this.replays = replays;
        this.culprits = culprits;
        this.progress = progress;
    }

    /**
     * Returns the first mistake.
     *
     * @param plain a replay of the first variant without queries, in the application's class loader
     */
    Optional<Finding> firstMistake(Transcript plain) throws CommandException, IOException, InterruptedException {
        Transcript queried = replays.withQueries(application.reload().builds(0), Probe.NONE);
        Transcript.Stop stop = queried.stop();
        if (stop != null && stop.subject() instanceof Subject.Query) {
            return Optional.of(culprits.earlyEnd(stop)); // a node would abort the query, but a replay cannot
        }
        Transcript again = replays.withQueries(application.builds(0), Probe.NONE);
        if (unrepeatable(plain, queried).isPresent()
                || unrepeatable(queried, again).isPresent()) {
            return Optional.of(explainUnrepeatable(plain, queried, again));
        }
        Optional<Finding> found = variants(queried);
        if (found.isEmpty()) {
            found = snapshots(queried);
        }
        if (found.isEmpty()) {
            found = rollbacks(queried);
        }
        if (found.isEmpty() && !application.isService()) { // a service's views and files are the work of its library
            found = savedStates(queried);
        }
        if (found.isEmpty()) {
            return found;
        }
        // A clock that counts whole seconds may have stood still until that trial. It has then moved for this replay
        // too.
        Optional<Finding> clock =
                unrepeatable(queried, replays.withQueries(application.reload().builds(0), Probe.NONE));
        return clock.isPresent() ? clock : found;
    }

    private Optional<Finding> unrepeatable(Transcript first, Transcript repeated) {
        return compare("one replay gave", "another gave")
                .first(first, repeated)
                .map(found -> found.as(Mistake.NONDETERMINISM, "two replays of the same log give different results"));
    }

    /** Separates the first three trials, which a correct application passes in two replays instead of four. */
    private Finding explainUnrepeatable(Transcript plain, Transcript queried, Transcript again)
            throws CommandException, IOException, InterruptedException {
        Optional<Finding> clock =
                unrepeatable(plain, replays.withoutQueries(application.reload().builds(0), Probe.NONE));
        if (clock.isEmpty()) {
            clock = unrepeatable(
                    queried, replays.withQueries(application.reload().builds(0), Probe.NONE));
        }
        if (clock.isPresent()) {
            return clock.get();
        }
        Optional<Comparison.Difference> difference =
                compare("without queries", "with queries").first(plain, queried);
        if (difference.isPresent()) {
            return difference.get().as(Mistake.QUERY_WRITES, "a result depends on the queries before it");
        }
        return compare("the first instance gave", "the second gave")
                .first(queried, again)
                .orElseThrow()
                .as(Mistake.STATIC_FIELD, "a second instance in the same JVM gives different results");
    }

    private Optional<Finding> variants(Transcript expected) throws IOException, InterruptedException {
        List<String> names = application.current().names();
        for (int variant = 1; variant < names.size(); variant++) {
            progress.accept("replaying on " + names.get(variant));
            Transcript other = replays.withQueries(application.builds(variant), Probe.NONE);
            Optional<Comparison.Difference> difference = compare(names.get(0) + " gave", names.get(variant) + " gave")
                    .first(expected, other);
            if (difference.isPresent()) {
                String summary =
                        "the variants " + names.get(0) + " and " + names.get(variant) + " give different results";
                Transcript.Stop stop = other.stop();
                boolean hangsThere = stop != null
                        && stop.cause() == Transcript.Cause.HANG
                        && stop.sequence() == difference.get().sequence();
                return Optional.of(difference.get().as(hangsThere ? Mistake.HANG : Mistake.VARIANT, summary));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> snapshots(Transcript expected) throws IOException, InterruptedException {
        progress.accept("replaying with restores from snapshots");
        List<String> names = application.current().names();
        List<List<StateMachineProvider>> all = new ArrayList<>();
        for (int variant = 0; variant < names.size(); variant++) {
            all.add(application.builds(variant));
            Optional<Finding> found = restores(
                    expected,
                    List.of(application.builds(variant)),
                    names.get(variant) + " differs once it is restored from its snapshot");
            if (found.isPresent()) {
                return found;
            }
        }
        return all.size() == 1
                ? Optional.empty()
                : restores(expected, all, "a variant differs once it is restored from another variant's snapshot");
    }

    private Optional<Finding> restores(Transcript expected, List<List<StateMachineProvider>> variants, String summary)
            throws IOException, InterruptedException {
        // The snapshots of a service are the work of its library.
        boolean checksContract = variants.size() == 1 && !application.isService();
        Restores restores = new Restores(variants, checksContract ? new RestoreContract() : null);
        Transcript restored = replays.withQueries(variants.get(0), restores);
        Comparison comparison = compare("without a restore", "after a restore");
        Optional<Comparison.Difference> difference = comparison.first(expected, restored);
        Transcript.Stop stop = restored.stop();
        boolean isFailedRestore = stop != null
                && stop.cause() == Transcript.Cause.PROBE
                && difference
                        .filter(found -> found.sequence() == stop.sequence())
                        .isPresent();
        if (isFailedRestore) {
            // The state has been wrong for a snapshot since some call after the last good restore.
            Transcript copied = replays.withQueries(
                    variants.get(0), new Restores.Copies(variants, restores.lastSequence(), stop.sequence()));
            Optional<Comparison.Difference> failed = difference;
            difference = comparison.first(expected, copied).or(() -> failed);
        }
        return difference.map(found -> found.as(Mistake.SNAPSHOT, summary));
    }

    private Optional<Finding> rollbacks(Transcript expected) throws IOException, InterruptedException {
        progress.accept("replaying with rollbacks");
        List<String> names = application.current().names();
        for (int variant = 0; variant < names.size(); variant++) {
            Optional<Comparison.Difference> difference = compare("without a rollback", "after a rollback")
                    .first(expected, replays.withQueries(application.builds(variant), new Rollbacks()));
            if (difference.isPresent()) {
                String summary = names.get(variant) + " differs once a call has been executed and rolled back";
                return Optional.of(difference.get().as(Mistake.ROLLBACK, summary));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> savedStates(Transcript expected) throws IOException, InterruptedException {
        progress.accept("replaying with frozen views and checkpoints");
        for (int variant = 0; variant < application.current().names().size(); variant++) {
            List<StateMachineProvider> builds = application.builds(variant);
            String name = application.current().names().get(variant);
            Optional<Finding> found = savedStates(expected, builds, SavedStates.inFrozenViews())
                    .map(wrong -> wrong.as(Mistake.FROZEN_VIEW, "a frozen view of " + name + " is wrong"));
            if (found.isEmpty() && builds.stream().anyMatch(Variants::isOnDisk)) {
                found = savedStates(expected, builds, SavedStates.inCheckpoints(builds))
                        .map(wrong -> wrong.as(Mistake.CHECKPOINT, "a checkpoint of " + name + " is wrong"));
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<Comparison.Difference> savedStates(
            Transcript expected, List<StateMachineProvider> builds, SavedStates probe)
            throws IOException, InterruptedException {
        try (probe) {
            return compare("without it", "with it").first(expected, replays.withQueries(builds, probe));
        }
    }

    private Comparison compare(String expectedLabel, String actualLabel) {
        return new Comparison(expectedLabel, actualLabel, culprits);
    }
}
