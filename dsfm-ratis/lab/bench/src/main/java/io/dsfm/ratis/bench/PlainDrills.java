package io.dsfm.ratis.bench;

import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.process.PeriodicPauses;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Subjects plain Ratis to the demo's faults, for comparison. It uses the same servers, settings and client as {@link Bench}.
 * Each drill keeps the servers' files in a directory that must be empty or absent, and does not clean it up.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link BenchException} if the servers do not start, do not recover, or return an unexpected wrong result.
 */
public final class PlainDrills {

    private static final long ANSWER_SECONDS = 30;
    private static final long PROPAGATION_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SILENCE_SECONDS = 5;
    private static final long POLL_MILLIS = 100;

    private PlainDrills() {}

    /**
     * Repeatedly kills and restarts the leader under a steady load.
     *
     * @param subject supplies the application, its variants and the number of clients
     * @return for each kill, the time from just before the signal to the first result of an input sent after it
     */
    public static List<Duration> failovers(
            Subject subject, InputFlow flow, int perSecond, int kills, Path directory, Consumer<String> progress)
            throws InterruptedException {
        try (RunningSystem plain = RunningRatis.start(subject, directory)) {
            List<InputFlow> flows = Collections.nCopies(plain.clients(), flow);
            return new Workload(plain, flows).killLeaders(kills, perSecond, progress);
        }
    }

    /**
     * Pauses the servers periodically under an open-loop load, and returns the p99.9 latency.
     *
     * @param subject supplies the application and its variants
     * @param reference an instance in its initial state, used to verify the results
     * @param settling the warm-up before the measurement
     * @return empty if the servers or the machine could not sustain the rate
     */
    public static Optional<Duration> pausedTailLatency(
            Subject subject,
            StateMachine reference,
            InputFlow flow,
            int perSecond,
            Duration settling,
            Duration time,
            Path directory)
            throws InterruptedException {
        try (RunningSystem plain = RunningRatis.start(subject, directory);
                PeriodicPauses stalls = PeriodicPauses.start(plain::serverProcesses)) {
            ResultCheck check = new ResultCheck(plain.name(), reference);
            Workload load = new Workload(plain, List.of(flow));
            load.measure(new Load.Open(perSecond), settling, check, LoadClock.SYSTEM);
            Measurement measured = load.measure(new Load.Open(perSecond), time, check, LoadClock.SYSTEM);
            check.verify();
            if (stalls.count() == 0) {
                throw new BenchException("could not pause the plain Ratis servers: seconds="
                        + time.plus(settling).toSeconds());
            }
            return measured.sent() < measured.due()
                    ? Optional.empty()
                    : Optional.of(Duration.ofNanos(measured.latencies().getValueAtPercentile(99.9)));
        }
    }

    /**
     * The effect of a state machine bug, when every server runs the same implementation.
     *
     * @param lost the servers whose state machine threw; the others never learned that the input was committed
     * @param isWrong whether the input got a result that differs from the reference's
     * @param isAnswering whether the next input got a result
     */
    public record Outcome(List<String> lost, boolean isWrong, boolean isAnswering) {}

    /**
     * Submits ordinary inputs one at a time, then the input that triggers the bug.
     *
     * @param subject supplies the application and its variants
     * @param reference a correct instance in its initial state
     * @param flow the ordinary inputs
     * @param before how many ordinary inputs to submit first
     * @param input the input that triggers the bug
     * @param thrown text that appears in a server's log if its state machine throws
     */
    public static Outcome triggerBug(
            Subject subject,
            StateMachine reference,
            InputFlow flow,
            int before,
            byte[] input,
            String thrown,
            Path directory)
            throws InterruptedException {
        try (RunningSystem plain = RunningRatis.start(subject, directory)) {
            ResultCheck check = new ResultCheck(plain.name(), reference);
            for (int i = 0; i < before; i++) {
                byte[] next = flow.next();
                Result result = plain.submit(0, next).get(ANSWER_SECONDS, TimeUnit.SECONDS);
                check.onResult(RunningSystem.clientId(0), next, result);
            }
            check.verify();
            CompletableFuture<Result> answer = plain.submit(0, input);
            int servers = plain.serverProcesses().size();
            long endNanos = System.nanoTime() + PROPAGATION_NANOS;
            List<String> lost = lost(directory, servers, thrown);
            while (!isAnswered(answer) && lost.size() < servers && System.nanoTime() - endNanos < 0) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                lost = lost(directory, servers, thrown);
            }
            if (isAnswered(answer)) {
                check.onResult(RunningSystem.clientId(0), input, answer.join());
            }
            return new Outcome(lost, !isRight(check), isAnswering(plain, flow.next()));
        } catch (ExecutionException | TimeoutException | IOException e) {
            throw new BenchException("plain Ratis did not respond: " + e, e);
        }
    }

    private static boolean isAnswered(CompletableFuture<Result> answer) {
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    private static boolean isRight(ResultCheck check) {
        try {
            check.verify();
            return true;
        } catch (BenchException e) {
            return false;
        }
    }

    private static boolean isAnswering(RunningSystem plain, byte[] input) throws InterruptedException {
        try {
            plain.submit(0, input).get(SILENCE_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private static List<String> lost(Path directory, int servers, String thrown) throws IOException {
        List<String> lost = new ArrayList<>();
        for (int i = 1; i <= servers; i++) {
            if (Files.readString(directory.resolve("p" + i).resolve("node.log")).contains(thrown)) {
                lost.add("p" + i);
            }
        }
        return lost;
    }
}
