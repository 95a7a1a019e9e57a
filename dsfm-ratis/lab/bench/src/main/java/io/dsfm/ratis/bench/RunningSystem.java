package io.dsfm.ratis.bench;

import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.harness.process.ProcessUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated application running in separate server processes, with connected clients: one side of
 * {@code dsfm bench}.
 *
 * <p>Threading: one thread at a time submits, and one controls the servers; futures complete on any thread.
 */
interface RunningSystem extends AutoCloseable {

    /** The limit on requests in flight, across all clients. */
    int MAX_IN_FLIGHT = 4_096;

    /** How long an election, a failover or the catch-up of a restarted server may take. */
    Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    /** The client id that the application sees for a client numbered from 0. */
    static long clientId(int client) {
        return client + 1L;
    }

    String name();

    /** The configuration shown in reports, in display order. */
    Map<String, String> settings();

    int clients();

    /**
     * Submits an input through a client, numbered from 0. The future fails unless the input is known to have been
     * executed.
     */
    CompletableFuture<Result> submit(int client, byte[] input);

    /** The process ids of the servers, by server number. */
    List<Long> serverProcesses();

    /** Facts about the servers' current state, for reports. */
    default Map<String, String> state() {
        long bytes = ProcessUsage.residentBytes(serverProcesses());
        return bytes == ProcessUsage.UNKNOWN ? Map.of() : Map.of("memory of all servers", (bytes >> 20) + " MB");
    }

    /** Waits for a leader, and returns its server number. */
    int awaitLeader() throws InterruptedException;

    /** Kills a server with SIGKILL, and waits for it to exit. */
    void kill(int server) throws InterruptedException;

    /** Restarts a killed server, and waits until it has caught up. */
    void restart(int server) throws InterruptedException;

    /** Closes the clients and stops the servers. */
    @Override
    void close();
}
