package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log names a deployed jar by its fingerprint. */
final class FingerprintTest {

    @Test
    void theFingerprintOfAJarIsPinned(@TempDir Path directory) throws IOException {
        Path jar = directory.resolve("a.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("rates.csv"));
            zip.write(1);
        }
        assertThat(Fingerprint.ofContent(jar)).isEqualTo(7364950505324334541L);
    }
}
