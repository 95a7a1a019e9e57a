package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.harness.process.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The process that delays the packets between the nodes of the {@link PrivateNetwork}; see {@code network/delay-line.c}.
 *
 * <p>Threading: one thread.
 */
public final class DelayLine implements AutoCloseable {

    /** The one-way delay that was asked for. */
    static final int DELAY_MICROS = Integer.getInteger("bench.delay.micros", 0);

    /** The fraction by which the actual median delay may differ. */
    private static final double TOLERANCE = 0.1;

    /** The packets between nodes in some period, their actual one-way delays, and the CPU time spent on them. */
    public record Traffic(long packets, long dropped, long p50Micros, long p99Micros, long cpuNanos) {

        /** The reasons why the period does not count as a measurement with this delay. */
        public List<String> problems(int delayMicros) {
            List<String> problems = new ArrayList<>();
            if (packets == 0) {
                problems.add("no packet between nodes was delayed");
            } else if (Math.abs(p50Micros - delayMicros) > TOLERANCE * delayMicros) {
                problems.add("the median delay was " + p50Micros + " us instead of " + delayMicros);
            }
            if (dropped > 0) {
                problems.add("the delay line dropped " + dropped + " packets");
            }
            return problems;
        }

        Map<String, Object> figures(long requests) {
            double perRequest = 1.0 / Math.max(1, requests);
            return Map.of(
                    "delayP50Micros",
                    p50Micros,
                    "delayP99Micros",
                    p99Micros,
                    "delayedPacketsPerRequest",
                    packets * perRequest,
                    "delayCpuMicrosPerRequest",
                    cpuNanos / 1e3 * perRequest);
        }
    }

    private record RoundTrip(double tcpMicros, double udpMicros) {}

    private final LineProcess line;
    private final Path log;
    private long cpuNanos;

    private DelayLine(LineProcess line, Path log) {
        this.line = line;
        this.log = log;
    }

    static DelayLine start(Path logs) throws IOException {
        Path log = Files.createDirectories(logs).resolve("network.log");
        ProcessBuilder process = new ProcessBuilder(
                PrivateNetwork.directory().resolve("delay-line").toString(),
                PrivateNetwork.DELAY_DEVICE,
                Integer.toString(DELAY_MICROS));
        return new DelayLine(LineProcess.start("delay-line", process, log), log);
    }

    /** Measures the round trips between two nodes and from the client to a node. Fails if the delay is missing. */
    Map<String, Double> probe() throws IOException, InterruptedException {
        await(line, ServerMain.READY);
        String target = PrivateNetwork.host(0);
        RoundTrip nodes = roundTrip(PrivateNetwork.onNode(1, probeProcess(target)));
        RoundTrip client = roundTrip(probeProcess(target));
        if (Math.min(nodes.tcpMicros(), nodes.udpMicros()) < 2 * DELAY_MICROS * (1 - TOLERANCE)) {
            throw new IOException("packets between nodes are not delayed: delayMicros=" + DELAY_MICROS + ", " + nodes);
        }
        return Map.of(
                "nodeTcpMicros", nodes.tcpMicros(),
                "nodeUdpMicros", nodes.udpMicros(),
                "clientTcpMicros", client.tcpMicros(),
                "clientUdpMicros", client.udpMicros());
    }

    /** Runs the probe against an echo on node 0. */
    private RoundTrip roundTrip(ProcessBuilder probe) throws IOException, InterruptedException {
        LineProcess echo = LineProcess.start("echo", PrivateNetwork.onNode(0, probeProcess()), log);
        try {
            await(echo, ServerMain.READY);
            String[] micros = await(LineProcess.start("probe", probe, log), RoundTripProbe.RESULT);
            return new RoundTrip(Double.parseDouble(micros[0]), Double.parseDouble(micros[1]));
        } finally {
            echo.kill();
        }
    }

    private static ProcessBuilder probeProcess(String... arguments) {
        return new ProcessBuilder(ServerMain.java(List.of(), RoundTripProbe.class, List.of(arguments)));
    }

    /** Returns the traffic since the previous call. */
    Traffic takeTraffic() throws IOException, InterruptedException {
        line.send("report");
        long[] numbers = Arrays.stream(await(line, "BENCH delay "))
                .mapToLong(Long::parseLong)
                .toArray();
        long cpuBeforeNanos = cpuNanos;
        cpuNanos = ProcessUsage.cpuNanos(List.of(line.process().pid()));
        return new Traffic(numbers[0], numbers[1], numbers[2], numbers[3], cpuNanos - cpuBeforeNanos);
    }

    /** Returns the words after the prefix. */
    private String[] await(LineProcess process, String prefix) throws IOException, InterruptedException {
        try {
            return process.awaitLine(prefix, Operator.TIMEOUT).split(" ", -1);
        } catch (IOException e) {
            throw new IOException("the delayed network does not work: " + e.getMessage() + ", log=" + log, e);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        line.kill();
    }
}
