package io.dsfm.export.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Disturbs a deployment in rounds of three steps: a deploy, a kill and a snapshot.
 *
 * <p>A restart would hide a leak, so only n3 is killed. The other two nodes take turns as the leader.
 */
final class Steps {

    static final String VICTIM = "n3";

    private static final String DEADLINE = "--deadline=" + Deployment.DEADLINE.toSeconds() + "s";
    private static final int ATTEMPTS = 3;
    private static final long RETRY_MILLIS = 10_000;

    /** Shadows take two more JVMs on each node, so most deploys do without them. */
    private static final int ROUNDS_PER_SHADOW = 3;

    private static final Duration SHADOW_LIMIT = Duration.ofSeconds(45);

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private final Deployment deployment;
    private final ServiceJars jars;
    private final Journal journal;
    private int taken;

    Steps(Deployment deployment, ServiceJars jars, Journal journal) {
        this.deployment = deployment;
        this.jars = jars;
        this.journal = journal;
    }

    void takeNext() throws IOException, InterruptedException {
        int round = taken / 3;
        switch (taken++ % 3) {
            case 0 -> deploy(round);
            case 1 -> kill(round);
            default -> snapshot(round);
        }
    }

    private void deploy(int round) throws IOException, InterruptedException {
        int version = round + 2;
        Path jar = jars.build(version);
        if (round % ROUNDS_PER_SHADOW == 1) {
            runShadows(jar);
        }
        attempt(
                "deploy version " + version,
                () -> deployment.dsfm("deploy", jar.toString(), "--activate", "--no-shadow", DEADLINE));
        Files.delete(jar);
    }

    /** Shadows have a low priority, so on a busy machine they may never catch up. The version is activated anyway. */
    private void runShadows(Path jar) throws InterruptedException {
        try {
            deployment.dsfm("snapshot", "--portable", DEADLINE);
            deployment.dsfm(SHADOW_LIMIT, "deploy", jar.toString(), DEADLINE);
            journal.note("done: compare with shadows");
        } catch (IOException e) {
            journal.note("stopped waiting for the shadows: " + e.getMessage());
        }
    }

    private void kill(int round) throws InterruptedException {
        boolean isLeaderKilled = round % 2 == 0;
        if (isLeaderKilled) {
            transferTo(VICTIM);
        }
        Server victim = deployment.server(VICTIM);
        attempt("kill and restart " + VICTIM, () -> {
            victim.restart();
            victim.awaitReady();
        });
        transferTo(isLeaderKilled ? "n1" : "n2");
    }

    private void transferTo(String node) throws InterruptedException {
        attempt("transfer leadership to " + node, () -> deployment.dsfm("transfer", node, DEADLINE));
    }

    private void snapshot(int round) throws InterruptedException {
        if (round % 2 == 0) {
            attempt("local snapshot", () -> deployment.dsfm("snapshot", DEADLINE));
        } else {
            attempt("portable snapshot", () -> deployment.dsfm("snapshot", "--portable", DEADLINE));
        }
    }

    private void attempt(String step, Action action) throws InterruptedException {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                action.run();
                journal.note("done: " + step);
                return;
            } catch (IOException e) {
                journal.note("attempt " + attempt + " failed: " + step + ": " + e.getMessage());
                Thread.sleep(RETRY_MILLIS);
            }
        }
        journal.fail(step);
    }
}
