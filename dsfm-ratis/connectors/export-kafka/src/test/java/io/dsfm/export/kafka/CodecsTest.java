package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The build replaces Kafka's compression libraries with newer releases, which must still work with its client. */
final class CodecsTest {

    private static final byte RECORD_FORMAT = 2;

    @ParameterizedTest
    @ValueSource(strings = {"lz4", "snappy", "zstd"})
    void readsWhatItHasCompressed(String name) throws IOException {
        Compression codec = Compression.of(name).build();
        byte[] events = "an event ".repeat(10_000).getBytes(UTF_8);
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(events.length);

        try (OutputStream out = codec.wrapForOutput(compressed, RECORD_FORMAT)) {
            out.write(events);
        }

        assertThat(compressed.position()).isLessThan(events.length / 10);
        try (InputStream in = codec.wrapForInput(compressed.buffer().flip(), RECORD_FORMAT, BufferSupplier.create())) {
            assertThat(in.readAllBytes()).isEqualTo(events);
        }
    }
}
