package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** This build offers all that the released versions did. {@link ApiListing} has recorded that in {@code src/test/released/api}. */
final class PublicApiTest {

    private static final Path LISTS = Path.of("src", "test", "released", "api");

    @Test
    void keepsEveryClassAndMember() throws Exception {
        assertKept("members.txt", releasedTypes().flatMap(ApiListing::members));
    }

    @Test
    void keepsTheComponentsOfEveryRecord() throws Exception {
        List<String> released = Files.readAllLines(LISTS.resolve("records.txt"));

        assertThat(released).isNotEmpty();
        for (String header : released) {
            Class<?> type = ApiListing.load(header.substring(0, header.indexOf('(')));
            assertThat(ApiListing.recordHeader(type))
                    .as("a changed component breaks record patterns; put new data into a new type")
                    .isEqualTo(header);
        }
    }

    @Test
    void addsNoAbstractMethodThatAProgramWouldHaveToImplement() throws Exception {
        List<String> released = Files.readAllLines(LISTS.resolve("abstract-methods.txt"));

        assertThat(releasedTypes()
                        .flatMap(ApiListing::abstractMethods)
                        .distinct()
                        .filter(method -> !released.contains(method)))
                .as(
                        "new abstract methods; give each a default, or add it to abstract-methods.txt if only DSFM implements its type")
                .isEmpty();
    }

    @Test
    void keepsEveryCommandAndOption() throws IOException {
        assertKept("options.txt", ApiListing.options());
    }

    @Test
    void keepsEveryConfigurationKey() throws IOException {
        assertKept("keys.txt", ApiListing.keys());
    }

    @Test
    void keepsEveryMetric() throws IOException {
        assertKept("metrics.txt", ApiListing.metrics(Path.of("../../..")));
    }

    private static Stream<Class<?>> releasedTypes() throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String name : Files.readAllLines(LISTS.resolve("classes.txt"))) {
            types.add(ApiListing.load(name));
        }
        return types.stream();
    }

    private static void assertKept(String list, Stream<String> lines) throws IOException {
        Set<String> offered = lines.collect(Collectors.toSet());

        assertThat(Files.readAllLines(LISTS.resolve(list)))
                .isNotEmpty()
                .filteredOn(line -> !offered.contains(line))
                .as("released, but missing from this build; see %s", LISTS.resolve(list))
                .isEmpty();
    }
}
