package io.dsfm.ratis.loader;

/** Formats a table as JSON Lines from which {@link JsonLinesFile} reads the same rows. */
public final class JsonDump {

    private JsonDump() {}

    /** The key and the row are JSON. {@code head} has further members, each followed by a comma, or is empty. */
    public static String line(String head, String key, String row) {
        return "{" + head + "\"key\": " + key + ", \"row\": " + row + "}";
    }
}
