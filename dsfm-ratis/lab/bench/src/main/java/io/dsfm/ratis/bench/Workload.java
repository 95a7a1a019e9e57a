package io.dsfm.ratis.bench;

import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.harness.load.FailoverLoad;
import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Feeds inputs to a system under test, round-robin over its clients.
 *
 * <p>Threading: one thread at a time.
 */
final class Workload {

    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final long MAX_FAILURES = 1_000;
    private static final int MAX_IN_FLIGHT_BETWEEN_KILLS = 256;

    private final RunningSystem system;
    private final List<InputFlow> flows;
    private int lastClient;

    /** Takes one flow of inputs per client. */
    Workload(RunningSystem system, List<InputFlow> flows) {
        this.system = system;
        this.flows = List.copyOf(flows);
    }

    /** Applies a load, and passes every result to the check. */
    Measurement measure(Load load, Duration time, ResultCheck check, LoadClock clock) throws InterruptedException {
        LoadGenerator generator = new LoadGenerator(() -> sendChecked(check), REQUEST_TIMEOUT, MAX_FAILURES, clock);
        Measurement measured = generator.apply(load, RunningSystem.MAX_IN_FLIGHT, time);
        check.onUnanswered(measured.unanswered());
        return measured;
    }

    private CompletableFuture<Result> sendChecked(ResultCheck check) {
        int client = nextClient();
        byte[] input = flows.get(client).next();
        return Sender.catching(() -> system.submit(client, input)).whenComplete((result, failure) -> {
            if (failure == null) {
                check.onResult(RunningSystem.clientId(client), input, result);
            } else {
                check.onFailed(failure);
            }
        });
    }

    /**
     * Repeatedly kills the leader under a steady load and restarts it. Results are not checked.
     *
     * @return the duration of each failover
     * @throws BenchException if the system does not recover
     */
    List<Duration> killLeaders(int kills, int perSecond, Consumer<String> progress) throws InterruptedException {
        List<Duration> failovers = new ArrayList<>();
        for (int kill = 1; kill <= kills; kill++) {
            Duration failover = killLeader(perSecond);
            failovers.add(failover);
            progress.accept(system.name() + ", kill " + kill + " of " + kills + ": " + failover.toMillis() + " ms");
        }
        return failovers;
    }

    private Duration killLeader(int perSecond) throws InterruptedException {
        int leader;
        Duration failover;
        try (FailoverLoad load = FailoverLoad.start(this::sendUnchecked, perSecond, MAX_IN_FLIGHT_BETWEEN_KILLS)) {
            TimeUnit.SECONDS.sleep(1);
            leader = system.awaitLeader();
            failover = load.timeFailover(() -> system.kill(leader), RunningSystem.RECOVERY_TIMEOUT);
            TimeUnit.SECONDS.sleep(1);
        } catch (TimeoutException e) {
            throw new BenchException("no result since the leader was killed: system=" + system.name(), e);
        }
        system.restart(leader);
        return failover;
    }

    private CompletableFuture<Result> sendUnchecked() {
        int client = nextClient();
        return Sender.catching(() -> system.submit(client, flows.get(client).next()));
    }

    private int nextClient() {
        lastClient = (lastClient + 1) % flows.size();
        return lastClient;
    }
}
