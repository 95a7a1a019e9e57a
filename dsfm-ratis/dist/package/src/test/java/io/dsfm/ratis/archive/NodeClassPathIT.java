package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A production node loads no benchmark, fault injector, or library that it does not use. */
final class NodeClassPathIT {

    private static final Pattern NODE =
            Pattern.compile("^(android|ch/qos|com/codahale|com/fasterxml|com/google/protobuf|io/dsfm"
                    + "|io/netty|io/prometheus|org/HdrHistogram|org/agrona|org/apache/ratis|org/jctools|org/jspecify|org/slf4j"
                    + "|org/snakeyaml|picocli|de/siegmar)/");

    private static final List<String> LAB = List.of(
            "io/dsfm/demo/",
            "io/dsfm/ratis/bench/",
            "io/dsfm/ratis/harness/",
            "org/apache/ratis/grpc/",
            "org/apache/ratis/netty/");

    private static final List<String> API = List.of(
            "io/dsfm/ratis/api/",
            "io/grpc/",
            "com/google/common/",
            "com/google/gson/",
            "io/netty/handler/codec/http2/");
    private static final List<String> EXPORT = List.of("io/dsfm/export/", "org/apache/kafka/", "org/postgresql/");

    @Test
    void optionalPartsAreOnlyInTheirOwnDirectories(@TempDir Path directory) throws Exception {
        Path lib = Programs.unpackInto(directory).resolve("lib");
        List<String> node = entries(lib);

        assertThat(node).contains("io/dsfm/ratis/node/DsfmNode.class");
        assertThat(node).as("a service brings its own copy").noneMatch(name -> name.startsWith("io/dsfm/service/"));
        assertOnlyIn(lib.resolve("lab"), LAB, node);
        assertOnlyIn(lib.resolve("maelstrom"), List.of("io/dsfm/maelstrom/", "org/jgrapht/"), node);
        assertOnlyIn(lib.resolve("api"), API, node);
        assertOnlyIn(lib.resolve("export"), EXPORT, node);
        assertThat(node.stream().filter(name -> name.endsWith(".class") && !name.matches("(META-INF/|module-info).*")))
                .as("lib has no library that package/pom.xml should have listed for another directory")
                .allMatch(NODE.asPredicate());
    }

    private static void assertOnlyIn(Path directory, List<String> prefixes, List<String> node) throws IOException {
        List<String> own = entries(directory);
        for (String prefix : prefixes) {
            assertThat(node.stream().filter(name -> name.startsWith(prefix))).isEmpty();
            assertThat(own.stream().filter(name -> name.startsWith(prefix)))
                    .as(prefix)
                    .isNotEmpty();
        }
    }

    private static List<String> entries(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream().map(ZipEntry::getName).forEach(names::add);
                }
            }
        }
        return names;
    }
}
