package io.dsfm.ratis.api.json;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.api.call.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The format of a request body. No type that a browser may send without a CORS preflight is accepted.
 *
 * @param isJson whether the body is JSON rather than binary Protobuf
 * @param charset the encoding of JSON whose first bytes do not reveal one
 */
record ContentType(boolean isJson, Charset charset) {

    static final String JSON = "application/json";
    static final String PROTO = "application/proto";

    private static final String CHARSET = "charset=";

    static ContentType parse(@Nullable String header) throws Refusal {
        String[] parts = (header == null ? "" : header).toLowerCase(Locale.ROOT).split(";", -1);
        String type = parts[0].strip();
        if (type.equals(PROTO)) {
            return new ContentType(false, UTF_8);
        }
        if (!type.equals(JSON)) {
            throw unsupported(
                    (header == null ? "missing Content-Type" : "unsupported Content-Type: " + Refusal.quote(header))
                            + ", accepted: " + JSON + ", " + PROTO + ", or application/grpc over HTTP/2"
                            + "; with curl, add -H 'Content-Type: " + JSON + "'");
        }
        for (String part : parts) {
            if (part.strip().startsWith(CHARSET)) {
                return new ContentType(true, charset(part.strip().substring(CHARSET.length())));
            }
        }
        return new ContentType(true, UTF_8);
    }

    private static Charset charset(String name) throws Refusal {
        try {
            return Charset.forName(name.replace("\"", ""));
        } catch (IllegalArgumentException e) {
            throw unsupported(
                    "unsupported charset in Content-Type: " + Refusal.quote(name) + ", accepted: utf-8, utf-16");
        }
    }

    private static Refusal unsupported(String message) {
        return Refusal.invalid(message).withHttpStatus(Response.UNSUPPORTED_MEDIA_TYPE);
    }

    /** Decodes a JSON body, without its byte order mark. Malformed text is refused, never replaced. */
    String text(byte[] body) throws Refusal {
        Charset actual = detect(body);
        ByteBuffer bytes = ByteBuffer.wrap(body);
        try {
            String text = actual.newDecoder().decode(bytes).toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw Refusal.invalid("the body is not valid " + actual + " at byte " + bytes.position()
                    + ", accepted: UTF-8, UTF-16, or the charset that Content-Type names");
        }
    }

    /** JSON starts with a byte order mark or an ASCII character, so a zero among the first two bytes means UTF-16. */
    private Charset detect(byte[] body) {
        if (body.length < 2 || charset.name().startsWith("UTF-32")) {
            return charset;
        }
        int first = body[0] & 0xff;
        int second = body[1] & 0xff;
        if (first == 0xef && second == 0xbb) {
            return UTF_8;
        }
        if ((first == 0xff && second == 0xfe) || second == 0) {
            return UTF_16LE;
        }
        return (first == 0xfe && second == 0xff) || first == 0 ? UTF_16BE : charset;
    }
}
