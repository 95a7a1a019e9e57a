package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which jars count as using audiences. */
final class AudienceScanTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop            | outputs.event(1, bytes)                     | false
            shop            | outputs.event(Audience.FOLLOWERS, 1, bytes) | true
            library         | outputs.eventFor("ann", 0, 1, bytes, 0, 0)  | true
            io.dsfm.service | outputs.event(Audience.FOLLOWERS, 1, bytes) | false
            """)
    void findsAudiencesExceptInDsfmsOwnLibraries(
            String inPackage, String call, boolean isFound, @TempDir Path directory) {
        String source = """
                package %s;
                import io.dsfm.statemachine.*;
                public final class Events {
                    void eventFor(Outputs outputs, byte[] bytes) { %s; }
                }
                """.formatted(inPackage, call);
        Path jar = Releases.compile(directory.resolve("shop.jar"), inPackage + ".Events", source);

        assertThat(AudienceScan.isIn(jar, "shop")).isEqualTo(isFound);
    }
}
