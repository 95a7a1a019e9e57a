package io.dsfm.ratis.node.upgrade.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.node.LedgerProviders;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shadow's saved findings are either those that it wrote, or none. */
final class FindingsFileTest {

    private static final VersionComparison ONE_DIFFERENCE = VersionComparison.newBuilder()
            .setEarlierVersion(1)
            .setCompared(1_000)
            .setUnintended(1)
            .setLastSequence(1_000)
            .build();

    @TempDir
    private Path directory;

    private FindingsFile findings;
    private Path file;

    @BeforeEach
    void save() throws Exception {
        findings = new FindingsFile(directory, InstanceProfile.of("other"), new LedgerProviders.Other());
        findings.write(ONE_DIFFERENCE);
        file = FileTree.list(directory, "candidate-*").get(0);
    }

    @Test
    void noFlippedBitHidesADifferenceAndKeepsTheCountOfComparedInputs() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        assertThat(findings.read(1)).isEqualTo(ONE_DIFFERENCE);

        for (int bit = 0; bit < Byte.SIZE * intact.length; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, damaged);

            assertThat(findings.read(1)).as("bit %d", bit).isIn(ONE_DIFFERENCE, VersionComparison.getDefaultInstance());
        }
    }

    @Test
    void sharesItsFileWithVersionsThatHaveNoChecksum() throws IOException {
        StringValue build;
        try (InputStream in = Files.newInputStream(file)) {
            build = StringValue.parseDelimitedFrom(in);
            assertThat(VersionComparison.parseFrom(in).getUnintended()).isEqualTo(1);
        }
        try (OutputStream out = Files.newOutputStream(file)) {
            build.writeDelimitedTo(out);
            ONE_DIFFERENCE.writeTo(out);
        }

        assertThat(findings.read(1)).isEqualTo(ONE_DIFFERENCE);
        FindingsFile.keepOnlyCounts(directory);
        assertThat(findings.read(1)).isEqualTo(ONE_DIFFERENCE);
    }
}
