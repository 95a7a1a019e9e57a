package io.dsfm.export.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class JudgeTest {

    @Test
    void acceptsSawtoothOnPlateauAfterGrowthInFirstThird() {
        List<Sample> samples =
                minutes(90, "n1/data", Metric.DISK_MIB, minute -> 2 * Math.min(minute, 25) + minute % 12);

        assertThat(new Judge(samples).problems()).isEmpty();
    }

    @Test
    void findsOneClassLoaderLeakedByEachDeploy() {
        List<Sample> samples = minutes(90, "n1", Metric.CLASS_LOADERS, minute -> 10 + Math.floorDiv(minute, 6));

        assertThat(new Judge(samples).problems()).containsExactly("n1 class_loaders grows from 17.2 to 22.2");
    }

    @Test
    void rejectsProcessThatWasNotSampledToTheEnd() {
        List<Sample> samples = Stream.concat(
                        minutes(90, "n1", Metric.THREADS, minute -> 50).stream(),
                        minutes(50, "n2", Metric.THREADS, minute -> 50).stream())
                .toList();

        assertThat(new Judge(samples).problems()).containsExactly("n2 threads has too few samples");
        assertThat(new Judge(List.of()).problems()).containsExactly("there are no samples");
    }

    @Test
    void judgesTheFileAlone(@TempDir Path directory) throws IOException {
        Stream<String> lines =
                minutes(90, "n1", Metric.HEAP_MIB, minute -> minute).stream().map(Sample::toLine);
        Path csv = Files.write(
                directory.resolve("samples.csv"),
                Stream.concat(Stream.of(Sample.HEADER), lines).toList());

        Judge judge = Judge.of(csv);

        assertThat(judge.problems()).containsExactly("n1 heap_mib grows from 45.5 to 75.5");
        assertThat(judge.tables()).contains("| n1 | 45.5 to 75.5 |");
    }

    private static List<Sample> minutes(int count, String subject, Metric metric, IntToDoubleFunction value) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(minute -> new Sample(minute * 60L, subject, metric, value.applyAsDouble(minute)))
                .toList();
    }
}
