package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.GcLogs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A node of a cluster, numbered from 0. */
public record Node(Cluster cluster, int index) {

    /** One of the ports reserved for this node. It is free for both TCP and UDP. */
    public int port(int offset) {
        if (offset < 0 || offset >= Cluster.PORTS_PER_NODE) {
            throw new IllegalArgumentException("port offset out of range: offset=" + offset);
        }
        return cluster.basePort() + index * Cluster.PORTS_PER_NODE + offset;
    }

    /** The address at which the other nodes and the client reach this node. */
    public String host() {
        return cluster.hasPrivateNetwork() ? PrivateNetwork.host(index) : Cluster.HOST;
    }

    public String address(int portOffset) {
        return host() + ":" + port(portOffset);
    }

    /** The data directory on disk, which survives a restart. */
    public Path directory() {
        return cluster.disk().resolve("node" + index);
    }

    Path temporaryDirectory() {
        return cluster.disk().resolve("tmp" + index);
    }

    /** The JVM options that the benchmark gives to the servers of every system. */
    public List<String> jvmOptions() {
        List<String> options = new ArrayList<>(
                List.of(System.getProperty("bench.server.flags", "").trim().split("\\s+", -1)));
        options.removeIf(String::isEmpty);
        options.add("-Djava.io.tmpdir=" + temporaryDirectory()); // A killed process leaves its files there.
        options.add("-D" + CountingStateMachine.STATE_PROPERTY + "=" + CountingStateMachine.STATE_MEBIBYTES);
        options.add("-D" + Work.PROPERTY + "=" + Work.MICROS);
        options.add("-D" + Lag.NODE_PROPERTY + "=" + index);
        if (cluster.option(Setup.PAUSES, false)) {
            options.add("-D" + Race.TOMBSTONES_PROPERTY + "=" + Race.tombstonePercent(this, 0));
        }
        options.add(new GcLogs(cluster.sharedMemory()).jvmOption("node" + index));
        return options;
    }

    /** An in-memory directory for buffers shared between processes. */
    public Path sharedMemory() {
        return cluster.sharedMemory().resolve("node" + index);
    }
}
