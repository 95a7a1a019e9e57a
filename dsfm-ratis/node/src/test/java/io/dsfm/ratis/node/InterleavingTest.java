package io.dsfm.ratis.node;

import io.dsfm.ratis.pause.PausingLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Explores the {@link Races} on real nodes whose locks are instrumented. {@code -Ddsfm.pauses=1000} tries every
 * boundary, {@code -Ddsfm.seed=S} another sample, and {@code -Ddsfm.race=PATTERN} only some races.
 */
@Tag("slow")
final class InterleavingTest {

    private static final ClassLoader INSTRUMENTED = new PausingLoader();

    static Stream<String> races() {
        return Arrays.stream(Races.values())
                .map(Races::name)
                .filter(name -> name.matches(System.getProperty("dsfm.race", ".*")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("races")
    void theGuaranteesHoldWhereverAThreadIsPaused(String race, @TempDir Path directory) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(INSTRUMENTED); // for ServiceLoader
        try {
            ((Callable<?>) INSTRUMENTED
                            .loadClass(RaceExplorer.class.getName())
                            .getConstructor(String.class, Path.class)
                            .newInstance(race, directory))
                    .call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
