package io.dsfm.ratis.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.bench.driver.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The workloads that another program measures, and reports as JSON. */
record Programs(Turn turn) {

    static final String COLD_P99 = "coldP99Micros";
    static final String LADDER = "ladderNanos";
    static final String DIRECT = "directNanos";

    private static final String REPORT = "report.json";

    Figures demo() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(turn.build().command(Map.of(), "demo", "--report", REPORT));
        if (turn.conditions().isQuick()) {
            command.addAll(List.of("--orders", "5000", "--kills", "0"));
        }
        turn.run("demo", command);
        JsonNode phases = report().path("phases");
        return new Figures()
                .add(COLD_P99, phases.requiredAt("/coldStart/latencyMicros/p99").asDouble())
                .add(Figures.P99, phases.at("/steadyState/latencyMicros/p99").asDouble(Double.NaN));
    }

    /** Runs this checkout's JMH benchmark on the build's engine, whose jars come first on the class path. */
    Figures engine() throws IOException, InterruptedException {
        Conditions conditions = turn.conditions();
        Path lib = turn.build().home().resolve("lib");
        Path demo = conditions.root().resolve("dsfm-ratis/lab/demo/target");
        String classPath = String.join(
                ":",
                lib + "/*",
                lib + "/lab/*",
                demo.resolve("test-classes").toString(),
                Files.readString(demo.resolve("jmh-class-path")).strip());
        String time = conditions.seconds(3).toSeconds() + "s";
        List<String> command = new ArrayList<>(List.of(Conditions.jdkTool("java"), "-cp", classPath));
        command.addAll(List.of("org.openjdk.jmh.Main", "FlowBenchmark", "-p", "flow=" + conditions.flow()));
        command.addAll(List.of("-f", "1", "-wi", "1", "-w", time, "-i", "1", "-r", time, "-foe", "true"));
        command.addAll(List.of("-jvmArgs", "-Xms1g -Xmx1g -XX:+UseG1GC", "-rf", "json", "-rff", REPORT));
        if (conditions.isProfiled()) {
            command.addAll(List.of("-prof", "jfr"));
        }
        turn.run("jmh", command);
        Figures figures = new Figures();
        for (JsonNode book : report()) {
            figures.add(
                    book.requiredAt("/params/book").asText() + "Nanos",
                    book.requiredAt("/primaryMetric/score").asDouble());
        }
        return figures;
    }

    private JsonNode report() throws IOException {
        return new ObjectMapper().readTree(turn.logs().resolve(REPORT).toFile());
    }
}
