package io.dsfm.ratis.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;

/** The version of DSFM that a node reports. The build writes it to a resource, because repackaging drops a jar's manifest. */
final class DsfmVersion {

    private static final String UNKNOWN = "unknown";

    static final String CURRENT = read();

    private DsfmVersion() {}

    private static String read() {
        try (InputStream in = DsfmVersion.class.getResourceAsStream("version.txt")) {
            return in == null ? UNKNOWN : new String(in.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            return UNKNOWN; // no reason to stop a node
        }
    }
}
