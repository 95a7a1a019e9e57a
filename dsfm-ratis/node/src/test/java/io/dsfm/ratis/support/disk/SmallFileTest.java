package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.DamagedDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SmallFileTest {
    private static final Path PAGE = Path.of("../../docs/reference/data-directory.md");

    /** Its CRC-32C is the published check value, e3069283. */
    private static final String TEXT = "123456789";

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void theManualSaysWhatHappensIfItIsDamaged(SmallFile file) throws IOException {
        assertThat(Files.readAllLines(PAGE))
                .filteredOn(row -> row.matches("\\| `(.*/)?" + file.fileName() + "` \\|.*"))
                .singleElement()
                .asString()
                .contains("| " + file.onDamage().text());
    }

    @Test
    void theChecksumsKeepTheirFormats() throws IOException {
        SmallFile.MEMBERS.write(directory, TEXT);
        SmallFile.SKIPS.write(directory, TEXT);
        SmallFile.VERSIONS.write(directory, TEXT);

        assertThat(SmallFile.MEMBERS.in(directory)).hasContent("# checksum e3069283\n" + TEXT);
        assertThat(SmallFile.SKIPS.in(directory)).hasContent(TEXT + "checksum=e3069283\n");
        assertThat(SmallFile.VERSIONS.in(directory))
                .hasBinaryContent(HexFormat.of().parseHex("313233343536373839e3069283"));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBERS", "SKIPS", "VERSIONS"})
    void aChangedByteIsDamage(SmallFile file) throws Exception {
        file.write(directory, TEXT + "\n" + TEXT + TEXT + TEXT);
        assertThat(file.read(directory, "")).startsWith(TEXT);
        byte[] bytes = Files.readAllBytes(file.in(directory));
        bytes[bytes.length / 2] ^= 1;
        Files.write(file.in(directory), bytes);

        assertThat(file.isIntact(directory)).isFalse();
        assertThatThrownBy(() -> file.read(directory, "copy it"))
                .isInstanceOf(DamagedDataException.class)
                .hasMessageEndingWith("found=a wrong checksum; copy it");
    }

    @Test
    void aFileWithoutItsCommentIsReadAsItIs() throws Exception {
        Files.writeString(SmallFile.MEMBERS.in(directory), TEXT);

        assertThat(SmallFile.MEMBERS.read(directory, "")).isEqualTo(TEXT);
    }

    @Test
    void damageIsIgnoredOnlyWhereTheTableSaysSo() throws IOException {
        Files.writeString(SmallFile.RESTORES.in(directory), TEXT);

        assertThat(SmallFile.RESTORES.readOrIgnore(directory)).isEmpty();
        assertThatThrownBy(() -> SmallFile.SKIPS.readOrIgnore(directory)).hasMessageContaining("skipped-inputs");
    }
}
