package io.dsfm.ratis.ledger;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** PostgreSQL's servers and client, which {@code postgres/cluster.sh} drives. {@code run.sh} stops the servers. */
record PostgresCluster(Path directory, int accounts) implements Servers {

    /** Starts the servers and opens the accounts. Returns a line that describes the servers. */
    String start(int connections) throws IOException, InterruptedException {
        return script("start", FreePorts.find(1).get(0), accounts, connections);
    }

    Figures pgbench(String load, int clients, Duration time) throws IOException, InterruptedException {
        List<String> lines = script("load", load, accounts, clients, Math.max(1, time.toSeconds()))
                .lines()
                .toList();
        Histogram nanos = new Histogram(3);
        int last = lines.size() - 1;
        lines.subList(0, last).forEach(micros -> nanos.recordValue(1_000 * Long.parseLong(micros)));
        return Figures.of(nanos, Double.parseDouble(lines.get(last)));
    }

    @Override
    public void checkpoint() throws IOException, InterruptedException {
        script("checkpoint");
    }

    @Override
    public long checkpoints() throws IOException, InterruptedException {
        return Long.parseLong(script("checkpoints"));
    }

    @Override
    public boolean hasJitCompiler() {
        return false;
    }

    private String script(Object... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(
                        Stream.of(System.getProperty("dsfm.bench.postgres"), directory), Stream.of(arguments))
                .map(String::valueOf)
                .toList();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("a PostgreSQL command failed: command=" + command);
        }
        return output.strip();
    }
}
