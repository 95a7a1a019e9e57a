package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** The units' restart policy under the real systemd. It runs as a user manager, so the units lose their user and sandbox. */
@Tag("extended")
final class SystemdIT {

    /** Runs systemd in a cgroup of its own, until standard input is closed. */
    private static final String MANAGER = """
            mount -n -t tmpfs tmpfs /run
            mkdir -p /run/systemd/system "$XDG_RUNTIME_DIR"
            mount -n -t cgroup2 cgroup2 /sys/fs/cgroup
            group=$(mktemp -d /sys/fs/cgroup/dsfm-test-XXXXXX)
            export SYSTEMD_UNIT_PATH=/etc/units SYSTEMD_GENERATOR_PATH=/none SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none
            sh -ec 'echo $$ >$0/cgroup.procs; exec /lib/systemd/systemd --user --log-target=console --unit=basic.target' $group &
            cat
            echo 1 >$group/cgroup.kill
            while grep -q 'populated 1' $group/cgroup.events; do sleep 0.1; done
            find $group -type d -delete
            """;

    private static final String CONFIG = """
            group: counter
            node: n1
            data-directory: /var/lib/dsfm/data
            application: counter
            variants: [long]
            members: [{node: n1, raft-address: '127.0.0.1:7000', client-address: '127.0.0.1:8000'}]
            """;

    private static final String SMALL_DISK = "/var/lib/dsfm/small";

    @TempDir
    private static Path folder;

    private static Host machine;
    private static Process manager;

    @BeforeAll
    static void startSystemd() throws Exception {
        Network.require("unshare", "nsenter", "ip", "hostname", "systemctl");
        Image image = Image.build(folder);
        Map<String, String> etc = new HashMap<>(Map.of(
                "units/basic.target",
                "[Unit]\nDefaultDependencies=no\n",
                "dsfm/good.yaml",
                CONFIG,
                "dsfm/typo.yaml",
                CONFIG + "relase: local\n",
                "dsfm/full.yaml",
                CONFIG.replace("/var/lib/dsfm/data", SMALL_DISK + "/data").replace("000'", "001'"),
                "dsfm/heap.yaml",
                CONFIG,
                "dsfm/heap.archive.env",
                "DSFM_JAVA_OPTS=-Xmx2gb\nDSFM_ARCHIVE=/var/lib/dsfm/archive\n"));
        for (String unit : List.of("dsfm@.service", "dsfm-archive@.service")) {
            String text = Files.readString(Image.DOCKER.resolve(unit))
                    .replaceAll("(?m)^(User|Group|(Private|Protect)\\w+|\\w+Directory)=.*$", "")
                    .replace("DSFM_CACHE=/var/cache/dsfm", "DSFM_CACHE=off")
                    .replace("/opt/dsfm", image.home().toString())
                    .replace("[Service]", "[Service]\nStandardOutput=append:" + folder + "/%N.log");
            etc.put("units/" + unit, text);
        }
        Map<String, String> variables = new HashMap<>(image.environment());
        variables.putAll(Map.of("HOME", folder.toString(), "XDG_RUNTIME_DIR", "/run/manager"));
        try {
            machine = new Host("machine", folder, folder.resolve("volume"), etc, variables);
        } catch (IOException e) {
            throw new TestAbortedException("this test must run as root: " + e.getMessage(), e);
        }
        manager = machine.start("systemd", List.of("unshare", "--cgroup", "bash", "-ec", MANAGER));
        Network.await("systemd answers", () -> {
            assertThat(manager.isAlive()).as(() -> machine.log("systemd")).isTrue();
            return machine.run("systemctl", "--user", "show").isGood();
        });
    }

    @AfterAll
    static void stopSystemd() throws Exception {
        try (Host host = machine) {
            if (manager != null) {
                manager.getOutputStream().close();
                Network.await("systemd has ended", () -> !manager.isAlive());
                assertThat(manager.exitValue()).as(() -> host.log("systemd")).isZero();
            }
        }
    }

    @Test
    void anInvalidConfigurationFailsWithoutARestart() throws Exception {
        systemctl("start", "dsfm@typo");

        awaitFailure("dsfm@typo", 0);
        assertThat(machine.log("dsfm@typo")).contains("relase");
    }

    @Test
    void anArchiverWhoseJvmCannotStartEndsUpFailed() throws Exception {
        systemctl("start", "dsfm-archive@heap");

        awaitFailure("dsfm-archive@heap", 10);
        assertThat(machine.log("dsfm-archive@heap")).contains("-Xmx2gb");
    }

    @Test
    void aKilledNodeIsRestarted() throws Exception {
        systemctl("start", "dsfm@good");
        machine.output("dsfm", "bootstrap", "--deadline", "2m", "--config", "/etc/dsfm/good.yaml");
        machine.output("dsfm", "submit", "--deadline", "2m", "--nodes", "127.0.0.1:8000", "add 5");

        systemctl("kill", "--signal=KILL", "dsfm@good");

        Network.await("systemd has restarted the node", () -> restarts("dsfm@good") == 1);
        assertThat(machine.output("dsfm", "query", "--deadline", "2m", "--nodes", "127.0.0.1:8000", "value"))
                .contains("value 5");
    }

    @Test
    void aNodeReturnsOnceItsDiskHasRoomAfterManyFailures() throws Exception {
        machine.output("sh", "-ec", "mkdir -p $0; mount -n -t tmpfs -o size=256m tmpfs $0", SMALL_DISK);
        systemctl("start", "dsfm@full");
        machine.output("dsfm", "bootstrap", "--deadline", "2m", "--config", "/etc/dsfm/full.yaml");
        machine.output("dsfm", "submit", "--deadline", "2m", "--nodes", "127.0.0.1:8001", "add 5");

        machine.run("sh", "-c", "cat /dev/zero >$0/filler", SMALL_DISK);
        systemctl("kill", "--signal=KILL", "dsfm@full");
        Network.await("the node has failed more than ten times", () -> restarts("dsfm@full") > 10);
        machine.output("rm", SMALL_DISK + "/filler");

        assertThat(machine.output("dsfm", "submit", "--deadline", "2m", "--nodes", "127.0.0.1:8001", "add 1"))
                .contains("value 6");
        assertThat(machine.log("dsfm@full")).contains("the disk is full");
    }

    private static void awaitFailure(String unit, int maxRestarts) throws Exception {
        Network.await(unit + " has failed", () -> {
            boolean hasFailed = property(unit, "ActiveState").equals("failed");
            assertThat(restarts(unit)).as("restarts of %s", unit).isLessThanOrEqualTo(maxRestarts);
            return hasFailed;
        });
    }

    private static int restarts(String unit) throws Exception {
        return Integer.parseInt(property(unit, "NRestarts"));
    }

    private static String property(String unit, String name) throws Exception {
        return systemctl("show", "--value", "--property=" + name, unit).strip();
    }

    private static String systemctl(String... arguments) throws Exception {
        return machine.output("sh", "-c", "systemctl --user " + String.join(" ", arguments));
    }
}
