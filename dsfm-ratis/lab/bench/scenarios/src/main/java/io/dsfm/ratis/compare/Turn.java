package io.dsfm.ratis.compare;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * One setup of one build in one round.
 *
 * @param logs an existing directory for the turn's logs and flight recordings
 */
record Turn(Build build, Setup setup, Conditions conditions, Path logs) {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Measures the workloads in order. If it throws, {@code measured} has those that have ended. */
    void take(List<Workload> workloads, Map<Workload, Figures> measured) throws Exception {
        switch (setup) {
            case DEMO -> measured.put(Workload.DEMO, new Programs(this).demo());
            case ENGINE -> measured.put(Workload.ENGINE, new Programs(this).engine());
            default -> takeOnGroup(workloads, measured);
        }
    }

    private void takeOnGroup(List<Workload> workloads, Map<Workload, Figures> measured) throws Exception {
        try (Group group = new Group(build, setup, logs)) {
            // Starting the first recording in a warm JVM would discard its compiled code.
            group.start(
                    conditions.isProfiled()
                            ? "-XX:StartFlightRecording -XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints"
                            : "");
            try (Loads loads = new Loads(this, group)) {
                loads.warmUp();
                for (Workload workload : workloads) {
                    profile(group, "JFR.start name=" + workload + " settings=profile");
                    measured.put(workload, loads.measure(workload));
                    profile(group, "JFR.stop name=" + workload + " filename=" + workload + "-NODE.jfr");
                }
            }
        }
    }

    /** Sends a command to each node's flight recorder, with the node's name in place of {@code NODE}. */
    private void profile(Group group, String command) throws IOException, InterruptedException {
        if (!conditions.isProfiled()) {
            return;
        }
        for (int node = 0; node < Group.NODES; node++) {
            String pid = group.pids().get(node).toString();
            run("jcmd", List.of(Conditions.jdkTool("jcmd"), pid, command.replace("NODE", Group.id(node))));
        }
    }

    /** Starts a program in the directory of the logs, where its output goes. */
    SupervisedProcess start(String name, List<String> command) throws IOException {
        SupervisedProcess process = SupervisedProcess.start(command, logs.resolve(name + ".log"));
        process.killOnShutdown();
        return process;
    }

    /** Like {@link #start}, but waits for the program, and throws unless it succeeds. */
    void run(String name, List<String> command) throws IOException, InterruptedException {
        SupervisedProcess process = start(name, command);
        if (!process.awaitExit(TIMEOUT)) {
            process.killAndWait();
        }
        if (process.exitStatus() != 0) {
            throw new IOException(name + " failed: exitStatus=" + process.exitStatus());
        }
    }
}
