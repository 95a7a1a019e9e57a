package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Violation.Check;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.RestoreException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Compares everything that a run's clients have seen. */
record Safety(
        Plan plan, Hosts hosts, Clients clients, Results results, Application application, Consumer<Violation> report) {

    private boolean isCorrectnessPromised() {
        return Promise.of(plan.layout(), plan.bugs()).isCorrect();
    }

    /** Below {@code committed}, the crash of a majority can lose results. */
    private boolean mayLoseReplies() {
        return plan.release() == Release.COVERED && hosts.crashedNodes() > plan.voters() / 2;
    }

    /** Whether every result that a client has received must still stand. */
    boolean isHistoryIntact() {
        return !mayLoseReplies() && !results.hasRevoked();
    }

    private void reportIf(Check check, Optional<String> violation) {
        violation.ifPresent(detail -> report.accept(new Violation(check, detail)));
    }

    void checkResults() {
        reportIf(Check.ONE_RESULT, results.contradiction(mayLoseReplies()));
        if (isHistoryIntact()) {
            reportIf(Check.ONE_RESULT, clients.changedRetry());
        }
        if (isHistoryIntact() && !Promise.mayFailCalls(plan.layout(), plan.bugs())) {
            reportIf(Check.ONE_RESULT, results.events.violation());
        }
        if (isCorrectnessPromised()) {
            reportIf(Check.CORRECT_RESULT, results.wrong());
        }
    }

    /** Checks the history and the backups against the state after the cold restart. */
    void checkJournal(List<Long> journal, List<Administration.Backup> backups) {
        reportIf(
                Check.ONE_RESULT,
                results.missingFrom(journal, Long.MAX_VALUE, mayLoseReplies())
                        .map(result -> "the final state lacks a result: " + result));
        if (isHistoryIntact()) {
            reportIf(Check.ONE_RESULT, Optional.ofNullable(clients.history.violation(journal)));
        }
        if (!results.hasRevoked()) {
            backups.forEach(backup -> checkBackup(backup, journal));
        }
    }

    /** A reply follows from the input's place and the state's corruption, so the restored journal stands for the results. */
    private void checkBackup(Administration.Backup backup, List<Long> journal) {
        application.restored = List.of();
        try {
            Restore.dryRun(backup.bytes().newInput(), application.variants(1).subList(0, 1));
        } catch (IOException | RestoreException e) {
            // A correct build does not reproduce a wrong result, nor a service's fallback.
            boolean mayHaveFallback = plan.has(Trait.SERVICE) && Promise.mayFailCalls(plan.layout(), plan.bugs());
            if (isCorrectnessPromised() && !mayHaveFallback && !isUntriedOfFaultyWriter(backup, e)) {
                report.accept(new Violation(Check.BACKUP, e.getMessage()));
            }
            return;
        }
        List<Long> restored =
                application.restored.stream().filter(number -> number > 0).toList();
        if (restored.size() < application.restored.size()) {
            results.onWrong("the state of a restored backup");
        }
        // A backup may hold a stuck input that is skipped later, but that the restore's correct build executes.
        boolean maySkip = !plan.has(Trait.SERVICE) && Promise.mayFailCalls(plan.layout(), plan.bugs());
        List<Long> compared =
                maySkip ? restored.stream().filter(journal::contains).toList() : restored;
        if (Collections.indexOfSubList(journal, compared) != 0) {
            report.accept(new Violation(Check.ONE_RESULT, "a restored backup has other results: restored=" + restored));
        }
        reportIf(
                Check.ONE_RESULT,
                results.missingFrom(compared, backup.throughIndex(), mayLoseReplies())
                        .map(result -> "a restored backup lacks a result: " + result));
    }

    /** No child process can check this test's snapshots, so a backup may have a spoiled one. It must then not vouch for it. */
    private boolean isUntriedOfFaultyWriter(Administration.Backup backup, Exception failure) {
        boolean hasFaultyWriter = plan.bugs().stream()
                .anyMatch(bug -> bug.method().equals("writeSnapshot") && bug.symptom() == Bug.Symptom.WRONG);
        if (!hasFaultyWriter || !String.valueOf(failure.getMessage()).contains("cannot restore the snapshot")) {
            return false;
        }
        try {
            // A node vouches for a service's snapshots untried, since they come from no code of the user's.
            return plan.has(Trait.SERVICE)
                    || !new BackupReader(backup.bytes().newInput()).header().isKnownToRestore();
        } catch (IOException e) {
            return false;
        }
    }
}
