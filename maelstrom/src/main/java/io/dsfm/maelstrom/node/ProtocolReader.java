package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.protocol.Message;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads protocol messages, one per line.
 *
 * <p>Threading: the thread that calls {@link #run} also calls the receiver.
 *
 * <p>Failure: malformed lines and exceptions from the receiver are logged, and reading continues.
 */
record ProtocolReader(InputStream in, Consumer<Message> receiver) {

    private static final Logger LOG = LoggerFactory.getLogger(ProtocolReader.class);
    private static final int MAX_LOGGED_CHARS = 200;

    void run() {
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8), 1 << 16);
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isBlank()) {
                    onLine(line);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read standard input: {}", e.toString());
        }
    }

    private void onLine(String line) {
        Optional<Message> message = Message.decode(line);
        if (message.isEmpty()) {
            LOG.warn(
                    "ignoring a malformed message: line={}",
                    line.substring(0, Math.min(line.length(), MAX_LOGGED_CHARS)));
            return;
        }
        try {
            receiver.accept(message.get());
        } catch (RuntimeException e) {
            LOG.error("cannot handle message: type={}", message.get().type(), e);
        }
    }
}
