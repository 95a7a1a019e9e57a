package io.dsfm.export.soak;

import io.dsfm.export.jdbc.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command of {@code soak.sh}, which installs the launcher in the run's directory and names that in a system property. */
@Command(
        name = "soak.sh",
        mixinStandardHelpOptions = true,
        description =
                "Runs a service under load, faults and deploys. Exits with 1 if a resource keeps growing or a check fails.")
public final class Soak implements Callable<Integer> {

    private static final int SAMPLES_PER_STEP = 2;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            defaultValue = "30",
            description =
                    "The length of the run. Below 24, retention limits may be reached too late (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--step-seconds",
            paramLabel = "N",
            defaultValue = "40",
            description = "The minimum time from one deploy, kill or snapshot to the next (default: ${DEFAULT-VALUE}).")
    private int stepSeconds;

    @Option(names = "--judge", paramLabel = "CSV", description = "Only judge the samples of an earlier or ongoing run.")
    private @Nullable Path judged;

    private final Journal journal = new Journal();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Soak()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (minutes < 1 || stepSeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "invalid duration: minutes=" + minutes + ", step-seconds=" + stepSeconds + "; accepted: 1 or more");
        }
        if (judged != null && !Files.isRegularFile(judged)) {
            throw new ParameterException(
                    spec.commandLine(), "no such file: " + judged + "; accepted: the samples.csv of a run");
        }
        Path csv = judged != null ? judged : run(Path.of(System.getProperty("dsfm.soak.directory")));
        Judge judge = Judge.of(csv);
        System.out.println(judge.tables());
        List<String> problems = new ArrayList<>(judge.problems());
        problems.addAll(journal.failures());
        problems.forEach(problem -> System.out.println("FAILED: " + problem));
        System.out.println(problems.isEmpty() ? "PASSED" : "FAILED");
        return problems.isEmpty() ? 0 : 1;
    }

    /** Returns the file with the samples. */
    private Path run(Path directory) throws Exception {
        Path csv = directory.resolve("samples.csv");
        journal.note("starting in " + directory);
        ServiceJars jars = new ServiceJars(directory.resolve("jars"));
        try (Postgres postgres = Postgres.create();
                Deployment deployment = new Deployment(directory)) {
            deployment.start(jars.build(1), postgres);
            Load load = new Load(deployment.clientAddresses(), journal);
            FutureTask<Map<String, Map<Long, Long>>> expected = new FutureTask<>(load);
            new Thread(expected, "load").start();
            journal.note("started the load");

            Sampler sampler = new Sampler(deployment, postgres, journal, csv);
            Steps steps = new Steps(deployment, jars, journal);
            Duration interval = Duration.ofSeconds(stepSeconds).dividedBy(SAMPLES_PER_STEP);
            Duration due = journal.elapsed();
            Duration end = due.plusMinutes(minutes);
            for (int tick = 0; journal.elapsed().compareTo(end) < 0 && !expected.isDone(); tick++) {
                if (tick % SAMPLES_PER_STEP == 0) {
                    steps.takeNext();
                }
                // A slow step delays the schedule. Catching up would sample the steps' temporary threads, jars and
                // files.
                Duration settled = journal.elapsed().plus(interval.dividedBy(2));
                due = Collections.max(List.of(due.plus(interval), settled));
                Thread.sleep(Math.max(0, due.minus(journal.elapsed()).toMillis()));
                restartDead(deployment);
                callApiPorts(deployment);
                journal.note("calls=" + load.acknowledged() + ", " + sampler.sample());
            }

            load.stop();
            try {
                Map<String, Map<Long, Long>> cents = expected.get();
                steps.restartAllNodes();
                new Audit(deployment, postgres, journal).check(cents);
            } catch (ExecutionException e) {
                journal.fail("the load has ended: " + e.getCause());
            }
            journal.note("finished: calls=" + load.acknowledged());
        }
        return csv;
    }

    private void restartDead(Deployment deployment) throws IOException {
        for (Server server : deployment.servers()) {
            if (!server.process().isAlive()) {
                journal.fail(server.name() + " exited with " + server.process().exitStatus());
                server.restart();
            }
        }
    }

    private void callApiPorts(Deployment deployment) {
        for (String node : Deployment.NODES) {
            try {
                deployment.callApiPort(node);
            } catch (IOException e) {
                journal.note("the API port of " + node + " failed: " + e);
            }
        }
    }
}
