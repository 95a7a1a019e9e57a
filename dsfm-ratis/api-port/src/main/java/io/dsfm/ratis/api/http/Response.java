package io.dsfm.ratis.api.http;

import java.util.Map;

/**
 * A complete HTTP response.
 *
 * @param status the HTTP status
 * @param headers the headers by lower-case name, except those that frame the body
 * @param body the body
 */
public record Response(int status, Map<String, String> headers, byte[] body) {}
