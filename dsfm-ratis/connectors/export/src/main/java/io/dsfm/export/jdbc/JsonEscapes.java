package io.dsfm.export.jdbc;

import java.util.HexFormat;

/** Rewrites JSON, without loss, for PostgreSQL columns that cannot hold every character. */
final class JsonEscapes {

    private JsonEscapes() {}

    /** Escapes every character outside ASCII. */
    static String ascii(String json) {
        StringBuilder out = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char next = json.charAt(i);
            if (next < 0x80) {
                out.append(next);
            } else {
                out.append("\\u").append(HexFormat.of().toHexDigits(next));
            }
        }
        return out.toString();
    }

    /**
     * Returns the JSON or, if it has an escape that PostgreSQL may reject, an object with its text in the member
     * {@code "@json"}.
     */
    static String forJsonb(String json, boolean isUnicode) {
        for (int at = json.indexOf('\\'); at >= 0; at = json.indexOf('\\', at + 2)) {
            if (json.charAt(at + 1) == 'u') {
                char escaped = (char) HexFormat.fromHexDigits(json, at + 2, at + 6);
                boolean mayNotFitEncoding = !isUnicode && escaped >= 0x80;
                if (escaped == 0 || Character.isSurrogate(escaped) || mayNotFitEncoding) {
                    return "{\"@json\":\"" + json.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}";
                }
            }
        }
        return json;
    }
}
