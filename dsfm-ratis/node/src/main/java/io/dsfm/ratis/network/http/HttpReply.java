package io.dsfm.ratis.network.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;

/**
 * An HTTP response.
 *
 * @param body must not be modified
 * @param headers added to the headers that every response has
 */
public record HttpReply(int status, String contentType, byte[] body, Map<String, String> headers) {

    private static final String TEXT = "text/plain; charset=utf-8";

    public HttpReply(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of());
    }

    public static HttpReply text(int status, String line) {
        return new HttpReply(status, TEXT, (line + "\n").getBytes(UTF_8));
    }
}
