package io.dsfm.ratis.application.host;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The node's first message to a host process, sent as key-value pairs. A host must ignore unknown keys.
 *
 * @param settings the instance's settings
 * @param outputBytesMax the maximum output size for one input
 * @param memory a shared memory file that the host may use instead of the pipes; empty for none
 * @param jar the jar or directory with the variant's classes; empty for the class path
 * @param readsMeasurements whether the node accepts the measurements of a service's calls
 */
record Handshake(
        String application,
        String variant,
        Map<String, String> settings,
        int outputBytesMax,
        String memory,
        String jar,
        boolean readsMeasurements) {

    static final int VERSION = 1;

    /** Key in both directions: the protocol version. */
    static final String PROTOCOL = "protocol";

    /** Key in the request: the shared memory file. In the response: whether the host uses it. */
    static final String MEMORY = "memory";

    /** Key in the response: the specification version that the variant implements. */
    static final String SPECIFICATION = "specification-version";

    /** Key in the response: whether the state machine supports rollback. */
    static final String REVERTIBLE = "revertible";

    /** Key in the response: whether the host accepts {@link MessageType#REPLAY_FLAG}. */
    static final String REPLAY_FLAG = "replay-flag";

    /** Key in the response: whether the host accepts {@link MessageType#HAS_WORK}. */
    static final String BACKGROUND_WORK = "background-work";

    /** Key in the response: whether the host accepts {@link MessageType#HISTORY_LOST}. */
    static final String HISTORY_LOST = "history-lost";

    /** Key in the response: whether the host accepts {@link MessageType#OUTPUT_LIMIT}. */
    static final String OUTPUT_LIMIT = "output-limit";
    /** Key in the response: whether the host accepts the callers of inputs and queries. */
    static final String CALLERS = "callers";

    /** Key in the response: the oldest version that the variant also executes. Optional. */
    static final String MIN_SPECIFICATION = "min-specification-version";

    private static final String APPLICATION = "application";
    private static final String VARIANT = "variant";
    private static final String OUTPUT_BYTES = "output-bytes";
    private static final String SETTING = "settings.";
    private static final String JAR = "jar";
    private static final String MEASUREMENTS = "measurements";

    Handshake offering(String file) {
        return new Handshake(application, variant, settings, outputBytesMax, file, jar, readsMeasurements);
    }

    Message write(Message message) {
        Map<String, String> pairs = new LinkedHashMap<>();
        pairs.put(PROTOCOL, Integer.toString(VERSION));
        pairs.put(APPLICATION, application);
        pairs.put(VARIANT, variant);
        pairs.put(OUTPUT_BYTES, Integer.toString(outputBytesMax));
        settings.forEach((name, value) -> pairs.put(SETTING + name, value));
        if (!memory.isEmpty()) {
            pairs.put(MEMORY, memory);
        }
        if (!jar.isEmpty()) {
            pairs.put(JAR, jar);
        }
        pairs.put(MEASUREMENTS, Boolean.toString(readsMeasurements));
        return message.begin(MessageType.HELLO).putPairs(pairs);
    }

    static Handshake read(Message message) throws IOException {
        Map<String, String> pairs = message.readPairs();
        Map<String, String> settings = new LinkedHashMap<>();
        pairs.forEach((name, value) -> {
            if (name.startsWith(SETTING)) {
                settings.put(name.substring(SETTING.length()), value);
            }
        });
        return new Handshake(
                pairs.getOrDefault(APPLICATION, ""),
                pairs.getOrDefault(VARIANT, ""),
                settings,
                Integer.parseInt(pairs.getOrDefault(OUTPUT_BYTES, "0")),
                pairs.getOrDefault(MEMORY, ""),
                pairs.getOrDefault(JAR, ""),
                Boolean.parseBoolean(pairs.get(MEASUREMENTS)));
    }
}
