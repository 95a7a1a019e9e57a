package io.dsfm.ratis.api.http;

import io.dsfm.ratis.api.call.Refusal;
import io.grpc.Status;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of an HTTP request that precedes its body.
 * @param target the path, with its query string
 * @param headers returns all values of the header with the given lower-case name; empty if it is absent
 * @param connection identifies the connection
 */
public record RequestHead(String method, String target, Function<String, List<String>> headers, Object connection) {

    /** Returns the path without its leading slash, which is {@code package.Service/Method} in a valid call. */
    public String rpcName() {
        int query = target.indexOf('?');
        String url = query < 0 ? target : target.substring(0, query);
        int scheme = url.startsWith("/") ? -1 : url.indexOf("://"); // a request to a proxy has the whole URL
        return url.substring(url.indexOf('/', scheme < 0 ? 0 : scheme + "://".length()) + 1);
    }

    /** Returns a header's values, joined with commas as HTTP defines, or null if the header is absent. */
    public @Nullable String header(String name) {
        List<String> values = headers.apply(name);
        return values.isEmpty() ? null : (values.size() == 1 ? values.get(0) : String.join(", ", values)).strip();
    }

    /** Returns the declared length of the body, or -1 if there is none. The HTTP decoders reject an invalid one. */
    public long contentLength() {
        String length = header("content-length");
        try {
            return length == null ? -1 : Long.parseLong(length);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /**
     * Refuses a request that a web page made. Browsers send {@code Origin} with every POST. Comparing it with
     * {@code Host} would not do, because a page controls both through DNS rebinding. The port serves no pages, so no
     * origin is its own.
     */
    public void requireNoWebPage() throws Refusal {
        String origin = header("origin");
        if (origin != null) {
            throw fromWebPage("Origin", origin);
        }
        String site = header("sec-fetch-site");
        if (site != null && !site.equals("none")) { // "none" is the address bar
            throw fromWebPage("Sec-Fetch-Site", site);
        }
    }

    private static Refusal fromWebPage(String name, String value) {
        return new Refusal(
                Status.Code.PERMISSION_DENIED,
                "the API port refuses requests from web pages: " + name + "=" + Refusal.quote(value)
                        + "; call it from your backend, without this header");
    }
}
