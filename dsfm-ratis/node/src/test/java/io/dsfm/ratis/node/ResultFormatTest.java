package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node writes blocks only in a data directory that version 1.0 rejects. */
@Timeout(120)
final class ResultFormatTest {

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void followsTheFormatOfTheDirectory(int format, boolean hasBlocks, @TempDir Path directory) throws Exception {
        Path data = directory.resolve("n1");
        try (TestGroup group = new TestGroup(directory, "plain")) {
            DataDirectory.open(group.config("n1"), 1).close();
            Path identity = data.resolve(DataIdentity.FILE);
            Files.writeString(
                    identity,
                    Files.readString(identity)
                            .replaceFirst("# checksum .*\n", "")
                            .replace("format-version=3", "format-version=" + format));
            group.start();
            try (GroupClient client = group.client()) {
                client.submit(input("first")).join();
                client.submit(input("second")).join();
            }
            TestGroup.eventually("both results are on disk", () -> newestSequence(data) == 2);
        }

        var frames = ByteBuffer.wrap(Files.readAllBytes(data.resolve("stream/0000000000000000001.results")));
        int secondLength = frames.getInt(ResultCodec.PREFIX_BYTES + frames.getInt(0));
        assertThat(secondLength < 0)
                .as("the length is inverted, as a block's is")
                .isEqualTo(hasBlocks);
        assertThat(DataIdentity.read(data).formatVersion()).isEqualTo(format);
    }

    private static long newestSequence(Path data) {
        try {
            return NewestResult.in(data.resolve("stream"))
                    .map(NewestResult::sequence)
                    .orElse(0L);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
