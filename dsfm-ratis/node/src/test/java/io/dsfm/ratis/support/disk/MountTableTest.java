package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MountTableTest {
    private static final String HOST = "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw";
    private static final String CONTAINER = """
        30 1 0:50 / / rw - overlay overlay rw,upperdir=/layers/NAME
        31 30 8:1 /volumes/NAME /data rw - ext4 /dev/sda1 rw
        """;

    @Test
    void tellsEqualPathsOfTwoContainersApart() {
        assertThat(in("a", "/data/n1"))
                .isNotEqualTo(in("b", "/data/n1"))
                .isEqualTo(MountTable.locate(Path.of("/volumes/a/n1"), HOST));
        assertThat(in("a", "/database")).isNotEqualTo(in("b", "/database")).contains("overlay");
    }

    private static String in(String container, String path) {
        return MountTable.locate(Path.of(path), CONTAINER.replace("NAME", container));
    }
}
