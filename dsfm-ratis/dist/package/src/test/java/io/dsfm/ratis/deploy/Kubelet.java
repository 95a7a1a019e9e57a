package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Stands in for the scheduler and the kubelet, which need a container engine. It runs each pod of a
 * {@link ControlPlane} as a {@link Pod} at a new address, reports its status, and stops it when it is deleted.
 *
 * <p>Threading: one thread polls the API, and each pod has its own.
 */
final class Kubelet implements AutoCloseable {

    private static final int POLL_MILLIS = 500;

    /** The API server would forward {@code kubectl exec} to the kubelet. */
    private static final String KUBECTL = """
            #!/usr/bin/env bash
            set -eu
            PATH=${PATH#*:}
            [[ $1 == --namespace ]] || set -- --namespace default "$@"
            [[ $3 == exec ]] || exec kubectl "$@"
            if [[ $4 == -i ]]; then set -- "${@:1:3}" "${@:5}"; else exec </dev/null; fi
            pod=$4
            kubectl "$1" "$2" auth can-i --quiet create "pods/$pod" --subresource exec </dev/null
            until [[ $1 == -- ]]; do shift; done
            exec bash "${0%/*}/enter-$pod" "${@:2}"
            """;

    private final Network network;
    private final ControlPlane api;
    private final Path bin;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<String> seenUids = ConcurrentHashMap.newKeySet();
    private final Set<String> deletedUids = ConcurrentHashMap.newKeySet();
    private final Set<String> broken = ConcurrentHashMap.newKeySet();
    private final Map<String, Pod> running = new ConcurrentHashMap<>();
    private final List<String> stops = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** Starts running pods. {@code bin} must be the first directory on their PATH. */
    Kubelet(Network network, ControlPlane api, Path bin) throws Exception {
        this.network = network;
        this.api = api;
        this.bin = bin;
        assertThat(Files.writeString(bin.resolve("kubectl"), KUBECTL).toFile().setExecutable(true))
                .isTrue();
        inBackground(this::poll);
    }

    /** Kills a pod's container, and keeps it from starting until {@link #repair}. */
    void crash(String name) {
        broken.add(name);
        running.get(name).process().destroyForcibly();
    }

    /** Waits until a pod's container has this name, and has copied its configuration. */
    void awaitContainer(String name, String container) throws Exception {
        Network.await(name + " runs the container " + container, () -> {
            assertThat(failures).isEmpty();
            Pod pod = running.get(name);
            return pod != null
                    && pod.containerName().equals(container)
                    && pod.host().run("test", "-e", "/etc/dsfm/.copied").isGood();
        });
    }

    /** Crashes a pod as {@link #crash} does, and empties its volume. */
    void loseVolume(String name) throws Exception {
        crash(name);
        Network.await(name + " has stopped", () -> !running.containsKey(name));
        network.machine().output("rm", "-r", network.volume(name).toString());
    }

    void repair(String name) {
        broken.remove(name);
    }

    /** One line for each running node that was deleted: its name, which nodes were up then, and how it exited. */
    List<String> stops() {
        assertThat(failures).isEmpty();
        return stops;
    }

    private void inBackground(Callable<Void> task) {
        threads.execute(() -> {
            try {
                task.call();
            } catch (Exception | AssertionError e) {
                if (!threads.isShutdown()) {
                    System.out.println("the kubelet failed: " + e);
                    failures.add(e);
                }
            }
        });
    }

    private Void poll() throws Exception {
        while (true) {
            for (JsonNode pod : api.call("GET", "pods", "").get("items")) {
                String uid = pod.at("/metadata/uid").asText();
                if (pod.get("metadata").has("deletionTimestamp")) {
                    deletedUids.add(uid);
                }
                if (seenUids.add(uid)) {
                    inBackground(() -> run(pod));
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Void run(JsonNode manifest) throws Exception {
        String name = manifest.at("/metadata/name").asText();
        api.call(
                "POST",
                "pods/" + name + "/binding",
                "{\"metadata\": {\"name\": \"" + name + "\"}, \"target\": {\"name\": \"machine\"}}");
        if (manifest.at("/metadata/ownerReferences/0/kind").asText().equals("Job")) {
            String phase = start(name, manifest.get("spec")).awaitExit() == 0 ? "Succeeded" : "Failed";
            api.call("PATCH", "pods/" + name + "/status", "{\"status\": {\"phase\": \"" + phase + "\"}}");
            return null;
        }
        String uid = manifest.at("/metadata/uid").asText();
        while (!deletedUids.contains(uid)) {
            report(name, manifest.get("spec"), false, false);
            if (!broken.contains(name)) {
                runNode(name, uid, manifest.get("spec"));
            }
            Thread.sleep(POLL_MILLIS);
        }
        api.call("DELETE", "pods/" + name, "{\"gracePeriodSeconds\": 0}");
        return null;
    }

    private Pod start(String name, JsonNode spec) throws Exception {
        Map<String, String> extra = spec.has("serviceAccountName")
                ? Map.of(
                        "KUBECONFIG",
                        api.kubeconfig(spec.get("serviceAccountName").asText()).toString())
                : Map.of();
        Pod.Volumes volumes = volume -> Pod.entries(
                api.call("GET", "configmaps/" + volume.at("/configMap/name").asText(), "")
                        .get("data"));
        return new Pod(network, name, network.newAddress(), spec, volumes, extra);
    }

    /** Runs a node until it exits or its pod is deleted. */
    private void runNode(String name, String uid, JsonNode spec) throws Exception {
        Pod pod = start(name, spec);
        String entrance =
                pod.host().entrance().stream().map(word -> "'" + word + "' ").collect(Collectors.joining());
        Files.writeString(bin.resolve("enter-" + name), "exec " + entrance + "\"$@\"\n");
        running.put(name, pod);
        network.publish(name + "." + spec.get("subdomain").asText(), pod.address());
        report(name, spec, true, false);
        boolean isReady = false;
        while (!deletedUids.contains(uid) && !pod.process().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (pod.passes("readinessProbe") != isReady) {
                isReady = !isReady;
                report(name, spec, true, isReady);
            }
        }
        if (pod.process().isAlive()) {
            List<String> up = running.keySet().stream().sorted().toList();
            int hook = spec.at("/containers/0").has("lifecycle") ? pod.preStop().exitCode() : 0;
            running.remove(name);
            stops.add(name + " up=" + up + " preStop=" + hook + " exit=" + pod.terminate());
        } else {
            assertThat(broken).as(() -> pod.host().log("container")).contains(name);
        }
        running.remove(name);
        network.unplug(pod.host());
    }

    private void report(String name, JsonNode spec, boolean isRunning, boolean isReady) throws Exception {
        String state = isRunning
                ? "\"running\": {\"startedAt\": \"" + Instant.now().truncatedTo(ChronoUnit.SECONDS) + "\"}"
                : "\"waiting\": {\"reason\": \"CrashLoopBackOff\"}";
        String container = spec.at("/containers/0/name").asText();
        api.call("PATCH", "pods/" + name + "/status", """
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}],
                            "containerStatuses": [{"name": "%s", "state": {%s}}]}}
                """.formatted(isReady ? "True" : "False", container, state));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
