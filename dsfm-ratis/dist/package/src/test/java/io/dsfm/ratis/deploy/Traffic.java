package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An {@link Adder} that runs on a host. */
final class Traffic {

    private final Host host;
    private final Process process;

    Traffic(Image image, Host host, String... arguments) throws Exception {
        this.host = host;
        Path classes = Path.of(
                Adder.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> command = new ArrayList<>(List.of("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        // As docs/operating/deployment.md advises
        command.addAll(List.of(
                "-Dsun.net.inetaddr.ttl=1", "-cp", classes + ":" + image.home() + "/lib/*", Adder.class.getName()));
        command.addAll(List.of(arguments));
        process = host.start("load", command);
    }

    /** Waits for results of inputs that were submitted after this call. */
    void awaitResults() throws Exception {
        long before = lines();
        Network.await("the client gets results", () -> {
            assertThat(process.isAlive()).as(() -> host.log("load")).isTrue();
            return lines() > before + 1;
        });
    }

    private long lines() {
        return host.log("load")
                .lines()
                .filter(line -> line.endsWith(" results"))
                .count();
    }

    /** Checks that every input had exactly one effect, and the right result. */
    void finish() throws Exception {
        awaitResults();
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        Network.await("the client exits", () -> !process.isAlive());
        assertThat(process.exitValue()).as(() -> host.log("load")).isZero();
    }
}
