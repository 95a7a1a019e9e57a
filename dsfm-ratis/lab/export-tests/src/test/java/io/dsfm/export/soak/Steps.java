package io.dsfm.export.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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

    /** Shadows take another JVM on each node, so most deploys do without them. */
    private static final int ROUNDS_PER_SHADOW = 3;

    private static final Duration SHADOW_LIMIT = Duration.ofMinutes(2);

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

    /** A restart may need more heap than serving did, and damage that a follower survives shows only when it leads. */
    void restartAllNodes() throws InterruptedException {
        List<Server> nodes = Deployment.NODES.stream().map(deployment::server).toList();
        nodes.forEach(Server::kill);
        try {
            for (Server node : nodes) {
                node.restart();
            }
            for (Server node : nodes) {
                node.awaitReady();
            }
        } catch (IOException e) {
            journal.fail("restart all nodes: " + e.getMessage());
            return;
        }
        journal.note("done: restart all nodes");
        for (String node : Deployment.NODES) {
            transferTo(node);
        }
    }

    private void deploy(int round) throws IOException, InterruptedException {
        int version = round + 2;
        Path jar = jars.build(version);
        if (round % ROUNDS_PER_SHADOW == 1) {
            deployWithShadows(version, jar);
        } else {
            attempt(
                    "deploy version " + version,
                    () -> deployment.dsfm("deploy", jar.toString(), "--activate", "--no-shadow", DEADLINE));
        }
        Files.delete(jar);
    }

    /** There is only one attempt, because the shadows would keep running between attempts, and so get more time. */
    private void deployWithShadows(int version, Path jar) throws InterruptedException {
        String step = "deploy version " + version + " with shadows";
        try {
            String output = deployment.dsfm(SHADOW_LIMIT, "deploy", jar.toString(), "--activate", DEADLINE);
            if (output.contains("no input was compared")) {
                journal.fail(step + ": " + output);
            } else {
                journal.note("done: " + step);
            }
        } catch (IOException e) {
            journal.fail(step + " within " + SHADOW_LIMIT.toSeconds() + " s: " + e.getMessage());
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
