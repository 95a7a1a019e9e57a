package example.poison;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Recursion whose stack overflow is inside the JDK, or is swallowed there. */
@SuppressWarnings("EmptyCatch")
final class LibraryBugs {

    private LibraryBugs() {}

    static long run(String name, long depth) {
        return switch (name) {
            case "streams" -> streams(depth);
            case "future" ->
                CompletableFuture.completedFuture(depth)
                        .thenApply(levels -> Bugs.nest(levels))
                        .exceptionally(e -> -1L)
                        .join();
            case "reference" ->
                CompletableFuture.completedFuture(depth)
                        .thenApply(LibraryBugs::streams)
                        .exceptionally(e -> -1L)
                        .join();
            case "task" -> {
                new FutureTask<>(() -> Bugs.nest(depth)).run();
                yield depth;
            }
            case "pattern" -> compile((int) depth);
            case "threads" ->
                IntStream.range(0, 100_000)
                        .parallel()
                        .mapToObj(i -> Thread.currentThread())
                        .distinct()
                        .count();
            case "parallel" -> List.of(1).parallelStream().isParallel() ? 1 : 0;
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static long streams(long depth) {
        return depth == 0
                ? 0
                : Stream.of(depth)
                        .map(n -> n - 1)
                        .mapToLong(n -> 1 + streams(n))
                        .sum();
    }

    private static long compile(int depth) {
        try {
            return Pattern.compile("(".repeat(depth) + ")".repeat(depth))
                    .matcher("")
                    .groupCount();
        } catch (PatternSyntaxException e) {
            return -1;
        }
    }
}
