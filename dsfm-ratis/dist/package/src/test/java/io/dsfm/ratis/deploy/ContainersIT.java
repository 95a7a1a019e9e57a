package io.dsfm.ratis.deploy;

import static io.dsfm.ratis.deploy.ComposeProject.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.archive.Programs;
import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds both Dockerfiles, and runs the images under Compose and as a pod, as docs/operating/deployment.md describes. */
@Tag("extended")
final class ContainersIT {

    private static final String MAVEN_REPOSITORY = System.getProperty("localRepository");
    private static final String CHEAP_JVM = "DSFM_JAVA_OPTS=" + Image.JAVA_OPTIONS;

    /** As a clone under umask 077, whose modes must not reach the image. */
    private static final String COPY_PRIVATELY = """
            mkdir "$1"
            tar --create --directory "$0" --exclude=target --exclude=.git --exclude=./maelstrom/store . |
                tar --extract --directory "$1"
            chmod -R go= "$1"
            """;

    /** The ledger with the disk engine, which must unpack a native library and find a writable directory. */
    private static final String BUILD_LEDGER = """
            dsfm new ledger --sample ledger
            cd ledger
            disk='<groupId>io.dsfm</groupId><artifactId>dsfm-service-disk</artifactId><version>${dsfm.version}</version>'
            sed -i "0,/<dependencies>/s|<dependencies>|&<dependency>$disk</dependency>|" pom.xml
            MAVEN_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' mvn -q -B -Dmaven.test.skip "-Dmaven.repo.local=$0" package
            """;

    @TempDir
    private static Path folder;

    /** The archive outside the containers, for the commands on the host. */
    private static Image installed;

    private static Engine engine;
    private static Host machine;

    @BeforeAll
    static void buildTheImage() throws Exception {
        Engine.require();
        Network.require("docker-compose", "helm", "curl", "mvn");
        installed = Image.build(folder);
        engine = new Engine(folder.resolve("engine"), installed.environment());
        machine = engine.machine();

        // Compose would build with BuildKit, which Podman lacks. So only the build's description comes from Compose.
        String resolved = new ComposeProject(
                        engine,
                        Image.DOCKER.resolve("compose.yaml"),
                        List.of("BUILD_IMAGE=localhost/base-build", "RUNTIME_IMAGE=localhost/base-runtime"))
                .run("--profile=monitoring", "config", "--format=json");
        JsonNode services = new ObjectMapper().readTree(resolved).get("services");
        assertThat(services.findValues("build"))
                .as("concurrent builds of one tag can fail")
                .hasSize(1);
        JsonNode build = services.at("/n1/build");
        Path context = folder.resolve("clone");
        machine.output("bash", "-ec", COPY_PRIVATELY, build.get("context").asText(), context.toString());
        List<String> arguments = new ArrayList<>();
        Pod.entries(build.get("args")).forEach((name, value) -> arguments.add("--build-arg=" + name + "=" + value));
        arguments.add("--volume=" + MAVEN_REPOSITORY + ":/root/.m2/repository:O"); // an overlay, in place of downloads
        arguments.add("--file=" + context.resolve(build.get("dockerfile").asText()));
        arguments.add("--tag=" + services.at("/n1/image").asText());
        arguments.add(context.toString());
        engine.build(arguments.toArray(String[]::new));
    }

    @AfterEach
    void removeTheContainers() throws Exception {
        engine.reset();
    }

    @AfterAll
    static void stopTheEngine() throws Exception {
        if (engine != null) {
            engine.close();
        }
    }

    @Test
    void theSampleGroupServesOnEveryPublishedPort() throws Exception {
        ComposeProject group = new ComposeProject(engine, Image.DOCKER.resolve("compose.yaml"), List.of(CHEAP_JVM));

        group.up();

        // The nodes stay healthy during an election.
        Network.await("the status shows a leader", () -> {
            String status = machine.output("dsfm", "status", "--deadline", "60s", "--nodes", "127.0.0.1:8101");
            assertThat(status).contains("application matching-engine", "tree", "ladder");
            return status.contains("leader, ready");
        });
        for (String node : NODES) {
            assertThat(post(ComposeProject.url("610", node) + "/grpc.health.v1.Health/Check", "{}"))
                    .contains("\"SERVING\"");
        }
        assertThat(group.run("exec", "-T", "n1", "cat", "/proc/1/maps"))
                .as("the node uses the image's CDS archive")
                .contains("/opt/dsfm/cache/");
        assertThat(group.run("exec", "-T", "n1", "sh", "-c", "echo $PWD $HOME"))
                .as("crash logs and caches stay out of the volume")
                .isEqualTo("/home/dsfm /home/dsfm\n");
        assertThat(group.run("exec", "-T", "n1", "find", "/opt/dsfm", "!", "-readable"))
                .isEmpty();
    }

    @Test
    void aUsersJarLosesNothingWhenTheLeaderIsKilledAndAllContainersAreReplaced() throws Exception {
        Path context = Files.createDirectories(folder.resolve("counter/target"));
        Files.copy(folder.resolve("counter.jar"), context.resolve("counter.jar"));
        buildApplication("counter");
        Path copy = Files.createDirectories(folder.resolve("compose"));
        Files.writeString(
                copy.resolve("node.yaml"),
                Files.readString(Image.DOCKER.resolve("node.yaml"))
                        .replace("application: matching-engine", "application: counter")
                        .replace("[tree, ladder]", "[long, big]"));
        ComposeProject group = new ComposeProject(
                engine,
                Files.copy(Image.DOCKER.resolve("compose.yaml"), copy.resolve("compose.yaml")),
                List.of("NODE_IMAGE=counter", CHEAP_JVM));
        group.up();

        // The client is given only the node that is killed, and cannot resolve the containers' names.
        Traffic load = new Traffic(installed, machine, "127.0.0.1:8101");
        load.awaitResults();
        // The leader refuses the transfer while n1 lags behind the load.
        Network.await(
                "n1 leads", () -> group.tryRun("exec", "-T", "n1", "dsfm", "transfer", "--deadline", "60s", "n1"));
        group.run("exec", "-T", "n1", "dsfm", "safe-to-stop", "--config", "/etc/dsfm/node.yaml");
        group.run("kill", "n1");
        assertThat(engine.inspect(ComposeProject.container("n1"), ".State.ExitCode"))
                .isEqualTo("137");
        load.awaitResults();
        group.run("start", "n1");
        Network.await("n1 is healthy again", () -> group.isHealthy("n1"));

        group.run("stop");
        for (String node : NODES) {
            assertThat(engine.inspect(ComposeProject.container(node), ".State.ExitCode"))
                    .as("%s shuts down gracefully", node)
                    .isEqualTo("0");
        }
        group.run("down");
        assertThat(engine.podman("ps", "--all", "--quiet")).isEmpty();
        assertThat(engine.podman("volume", "ls", "--quiet").lines())
                .containsExactlyInAnyOrder("group_n1-data", "group_n2-data", "group_n3-data");
        group.up();
        load.finish();
    }

    @Test
    void aPodWithTheChartsRestrictionsKeepsItsDataThroughAKill() throws Exception {
        Run built =
                Programs.run(folder, installed.environment(), List.of("bash", "-ec", BUILD_LEDGER, MAVEN_REPOSITORY));
        assertThat(built.exitCode()).as(built.output()).isZero();
        buildApplication("ledger");
        Map<String, JsonNode> chart = installed.render(
                machine,
                List.of(
                        "--set=image=ledger,config.group=ledger,config.application=ledger,config.variants={heap,disk}",
                        "--set=replicas=1,api.enabled=true"));
        engine.podman("network", "create", "pods");
        PodContainer pod = new PodContainer(engine, folder.resolve("pod"), "dsfm-0", chart.get("StatefulSet"));
        pod.start("pods", chart.get("ConfigMap"));
        pod.await("startupProbe");
        new PodContainer(engine, folder.resolve("job"), "bootstrap", chart.get("Job"))
                .start("pods", chart.get("ConfigMap"));
        assertThat(engine.podman("wait", "bootstrap")).isEqualTo("0\n");
        pod.await("readinessProbe");

        assertThat(engine.podman("exec", "dsfm-0", "cat", "/proc/1/status"))
                .contains("Name:\tjava", "Uid:\t10001", "CapBnd:\t0000000000000000", "NoNewPrivs:\t1", "Seccomp:\t2");
        assertThat(machine.run("podman", "exec", "dsfm-0", "touch", "/home/dsfm/file")
                        .output())
                .contains("Read-only file system");
        assertThat(engine.podman("exec", "dsfm-0", "java", "-XshowSettings:system", "-version"))
                .contains("Memory Limit: 1.50G");
        String account = "{\"id\": 1, \"cents\": 1000}";
        assertThat(post(pod.url("api") + "/com.example.ledger.Ledger/Open", account))
                .contains(account);

        engine.podman("kill", "dsfm-0");
        engine.podman("wait", "dsfm-0");
        engine.podman("start", "dsfm-0");
        pod.await("readinessProbe");

        assertThat(engine.podman("exec", "dsfm-0", "dsfm", "query", "GetAccount", "{\"id\": 1}"))
                .contains(account);
        assertThat(engine.podman("exec", "dsfm-0", "dsfm", "status")).containsPattern("disk +trusted");
        engine.podman("stop", "--time=30", "dsfm-0");
        assertThat(engine.inspect("dsfm-0", ".State.ExitCode")).isEqualTo("0");
    }

    /** Only the first stage differs from the build in a clone. */
    @Test
    void theImageAlsoBuildsFromTheUnpackedArchive() throws Exception {
        engine.build(
                "--file=" + installed.home().resolve("docker/Dockerfile"),
                "--build-arg=BUILD_IMAGE=localhost/base-build",
                "--target=build",
                "--tag=from-archive",
                installed.home().toString());

        assertThat(engine.podman("run", "--rm", "--user=10001", "from-archive", "/dsfm/bin/dsfm", "--version"))
                .containsPattern("dsfm \\d");
    }

    /** Builds the image of a project whose jar is {@code target/NAME.jar}. */
    private static void buildApplication(String name) throws Exception {
        engine.build(
                "--file=" + Image.DOCKER.resolve("application.Dockerfile"),
                "--build-arg=JAR=target/" + name + ".jar",
                "--tag=" + name,
                folder.resolve(name).toString());
    }

    private static String post(String url, String json) throws Exception {
        return machine.output("curl", "--silent", "--show-error", "--fail-with-body", "--json", json, url);
    }
}
