package io.dsfm.demo;

import io.dsfm.demo.drill.DrillFlow;
import io.dsfm.demo.drill.DrillProvider;
import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.bench.InputFlow;
import io.dsfm.ratis.bench.PlainDrills;
import io.dsfm.ratis.bench.Subject;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.service.Service;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The state shared by all runs of one {@code dsfm demo} command, with helpers that start the runs of a drill.
 *
 * @param directory an empty directory for all files
 * @param model creates the engine that results are compared with
 */
record DemoContext(DemoOptions options, Path directory, Supplier<StateMachine> model, Progress progress) {

    /** Orders per second where a fixed rate is needed and {@code --rate} is 0. */
    static final int DEFAULT_RATE = 2_500;

    /** Runs a group in the subdirectory {@code name}, with a generated flow that contains one order for each fault. */
    DemoReport run(String name, Scenario scenario, List<InjectedFault> faults)
            throws IOException, InterruptedException, CommandException {
        long count = options.count();
        String title = "generated flow, seed " + options.seed()
                + (faults.isEmpty() ? "" : ", " + Numbers.count(faults.size(), "poison order"));
        return run(name, scenario, new DemoFlow(title, count, () -> new DemoFlow.OpenFlow(drillFlow(faults), count)));
    }

    /** Runs a group in the subdirectory {@code name}, with the given flow. */
    DemoReport run(String name, Scenario scenario, DemoFlow flow)
            throws IOException, InterruptedException, CommandException {
        Path subdirectory = Files.createDirectories(directory.resolve(name));
        return new Demo(new DemoContext(options, subdirectory, model, progress), flow, scenario).run();
    }

    DrillFlow drillFlow(List<InjectedFault> faults) {
        return new DrillFlow(options.seed(), options.count(), faults);
    }

    static List<List<String>> onThreeNodes(String variant) {
        return Collections.nCopies(3, List.of(variant));
    }

    /** Three nodes that run a service from its jar. */
    static ClusterOptions service(Class<?> service, Path directory) throws IOException {
        String application = service.getAnnotation(Service.class).application();
        Path jar =
                EngineJar.writeService(directory.resolve(application + ".jar").toAbsolutePath(), service);
        var instances = List.of(InstanceProfile.of("heap").from(jar));
        return ClusterOptions.of(application, directory, onThreeNodes("heap"))
                .withConfiguration(config -> config.withInstances(instances));
    }

    static Subject faultyPlainRatis() {
        return new Subject(
                DrillProvider.APPLICATION, Subject.OWN_SIZES, onThreeNodes(DrillProvider.FAULTY), Release.COMMITTED, 1);
    }

    /** An endless generated flow for plain Ratis. */
    InputFlow plainFlow() {
        GeneratedFlow orders = new GeneratedFlow(options.seed(), Long.MAX_VALUE);
        return () -> Objects.requireNonNull(orders.next());
    }

    Path plainDirectory() {
        return directory.resolve("plain");
    }

    /** Kills the leader of a plain Ratis group with the same engine and rate, and returns each failover time in milliseconds. */
    List<Double> measurePlainFailovers() throws InterruptedException {
        Subject plain =
                new Subject(MatchingApplication.NAME, Subject.OWN_SIZES, options.variants(), Release.COMMITTED, 1);
        int rate = options.rate() < 1 ? DEFAULT_RATE : (int) options.rate();
        progress.event("comparing with plain Ratis: " + Numbers.count(options.ratisKills(), "leader kill"));
        return PlainDrills.failovers(plain, plainFlow(), rate, options.ratisKills(), plainDirectory(), progress::event)
                .stream()
                .map(time -> Math.round(time.toNanos() / 1e5) / 10.0)
                .toList();
    }
}
