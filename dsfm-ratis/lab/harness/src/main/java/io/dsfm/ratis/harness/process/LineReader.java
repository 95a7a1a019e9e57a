package io.dsfm.ratis.harness.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads complete lines only. Unlike {@code BufferedReader}, it discards the partial last line of a killed process.
 *
 * <p>Threading: one thread.
 */
final class LineReader implements AutoCloseable {

    private final InputStream in;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    LineReader(InputStream in) {
        this.in = new BufferedInputStream(in);
    }

    /** Returns the next line without its terminator, or null at the end of the stream. */
    @Nullable
    String next() throws IOException {
        line.reset();
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (next == '\n') {
                return line.toString(UTF_8);
            }
            if (line.size() >= LineProcess.MAX_LINE_BYTES) {
                throw new IOException("a line is too long: limit=" + LineProcess.MAX_LINE_BYTES);
            }
            line.write(next);
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
