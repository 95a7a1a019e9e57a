package io.dsfm.service.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSettingsTest {

    @ParameterizedTest
    @CsvSource({"4MiB, 4194304", "4194304, 4194304", "2 GiB, 2147483648", "1TiB, 1099511627776"})
    void readsSizesLikeTheNodeConfiguration(String text, long bytes) {
        assertThat(DiskSettings.parse(Map.of("cache", text)).cacheBytes()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "cache, 64",
        "cache, 64MB",
        "cache, -1GiB",
        "cache, ''",
        "cache, 2TiB",
        "cache, 16777217TiB",
        "directory, ''",
        "directory, tables"
    })
    void namesABadValueAndWhatIsAccepted(String key, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DiskSettings.parse(Map.of(key, value)))
                .withMessageContaining("'" + key + "' is '" + value + "'; accepted: ");
    }

    @Test
    void prefersVarTmpOnlyToTheStandardTemporaryDirectory(@TempDir Path varTmp) {
        Path tmp = Path.of("/tmp");

        assertThat(DiskSettings.defaultDirectory(tmp, varTmp)).isEqualTo(varTmp);
        assertThat(DiskSettings.defaultDirectory(tmp, varTmp.resolve("missing")))
                .isEqualTo(tmp);
        assertThat(DiskSettings.defaultDirectory(Path.of("/chosen"), varTmp)).isEqualTo(Path.of("/chosen"));
    }
}
