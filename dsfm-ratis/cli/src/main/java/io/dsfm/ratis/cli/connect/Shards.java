package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task for several shards in parallel, so that a dead shard delays no other.
 *
 * <p>Threading: the main thread, plus one thread per shard during a task.
 */
public final class Shards {

    private Shards() {}

    /** The work for one shard. */
    public interface Task<T> {
        T run(GroupOptions shard) throws Exception;
    }

    /** A task's value, or else its failure. */
    public record Answer<T>(
            GroupOptions shard, @Nullable T value, @Nullable Exception failure) {

        public ExitCode exitCode() {
            return failure == null ? ExitCode.OK : FailureReport.exitCode(failure);
        }

        /** Describes the failure, after the shard's name. */
        public String problem() {
            boolean isUnexpected = exitCode() == ExitCode.INTERNAL && !(failure instanceof CommandException);
            return shard.shardName() + ": " + (failure == null || isUnexpected ? failure : failure.getMessage());
        }
    }

    /** Returns every shard's answer, in the same order. */
    public static <T> List<Answer<T>> ask(List<GroupOptions> shards, Task<T> task) throws InterruptedException {
        return ask(shards, task, false);
    }

    /** Returns the first answer that has a value, or fails if no shard gives one. */
    public static <T> Answer<T> askAny(List<GroupOptions> shards, Task<T> task)
            throws InterruptedException, CommandException {
        List<Answer<T>> answers = ask(shards, task, true);
        requireAll(answers);
        return answers.get(0);
    }

    private static <T> List<Answer<T>> ask(List<GroupOptions> shards, Task<T> task, boolean stopAtFirst)
            throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(shards.size(), Daemons.named("dsfm-shard"));
        CompletionService<Answer<T>> arrivals = new ExecutorCompletionService<>(threads);
        try {
            List<Future<Answer<T>>> pending = shards.stream()
                    .map(shard -> arrivals.submit(() -> run(shard, task)))
                    .toList();
            for (int i = 0; stopAtFirst && i < shards.size(); i++) {
                Answer<T> answer = arrivals.take().get();
                if (answer.failure() == null) {
                    return List.of(answer);
                }
            }
            List<Answer<T>> answers = new ArrayList<>();
            for (Future<Answer<T>> answer : pending) {
                answers.add(answer.get());
            }
            return answers;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request to a shard failed unexpectedly", e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Runs a task on the calling thread. */
    public static <T> Answer<T> run(GroupOptions shard, Task<T> task) {
        try {
            return new Answer<>(shard, task.run(shard), null);
        } catch (Exception e) {
            return new Answer<>(shard, null, e);
        }
    }

    /** Returns the values of all answers, or fails like {@link #requireAll}. */
    public static <T> List<T> values(List<Answer<T>> answers) throws CommandException {
        requireAll(answers);
        return answers.stream()
                .map(answer -> Objects.requireNonNull(answer.value()))
                .toList();
    }

    /** Fails with a message that names every shard whose task has failed. */
    public static <T> void requireAll(List<Answer<T>> answers) throws CommandException {
        List<Answer<T>> failed =
                answers.stream().filter(answer -> answer.failure() != null).toList();
        if (failed.isEmpty()) {
            return;
        }
        // A script may retry an unreachable shard, which would not help against any other failure.
        Answer<T> worst = failed.stream()
                .min(Comparator.comparing(answer -> answer.exitCode() == ExitCode.UNREACHABLE))
                .orElseThrow();
        String message = failed.stream().map(Answer::problem).collect(Collectors.joining(System.lineSeparator()));
        throw new CommandException(worst.exitCode(), message, Objects.requireNonNull(worst.failure()));
    }
}
