package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A production node loads no benchmark, fault injector, or Ratis transport that it does not use. */
final class NodeClassPathIT {

    private static final List<String> LAB = List.of(
            "io/dsfm/demo/",
            "io/dsfm/ratis/bench/",
            "io/dsfm/ratis/harness/",
            "org/apache/ratis/grpc/",
            "org/apache/ratis/netty/");

    @Test
    void theLabIsOnlyInItsOwnDirectory(@TempDir Path directory) throws Exception {
        Path lib = Programs.unpackInto(directory).resolve("lib");
        List<String> node = entries(lib);
        List<String> lab = entries(lib.resolve("lab"));

        assertThat(node).contains("io/dsfm/ratis/node/DsfmNode.class");
        assertThat(node).as("a service brings its own copy").noneMatch(name -> name.startsWith("io/dsfm/service/"));
        for (String prefix : LAB) {
            assertThat(node.stream().filter(name -> name.startsWith(prefix))).isEmpty();
            assertThat(lab.stream().filter(name -> name.startsWith(prefix)))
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
