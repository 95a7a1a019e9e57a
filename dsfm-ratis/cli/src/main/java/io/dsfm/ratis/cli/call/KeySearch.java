package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.proto.LoggedInput;
import java.io.PrintWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests that had one idempotency key. Where the log lacks the text, it compares the hash of the key
 * and its owner.
 *
 * <p>Threading: one thread.
 */
final class KeySearch {

    private final String key;
    private final @Nullable String owner;
    private final PrintWriter err;
    /** Whether the previous request could not be searched, so that a run of them gets one warning. */
    private boolean isInGap;

    /** With a null {@code owner}, a text may belong to anyone, and a hash to the request's logged caller or to nobody. */
    KeySearch(String key, @Nullable String owner, PrintWriter err) {
        this.key = key;
        this.owner = owner;
        this.err = err;
    }

    /** Takes the requests in order. Warns about those it cannot search, or a miss would look like a call never made. */
    boolean matches(long sequence, LoggedInput request) {
        boolean isKnown = request.hasKeyHash();
        if (!isKnown && !isInGap) {
            String why = request.hasInput()
                    ? "the node runs a DSFM version without --key; upgrade it"
                    : TailText.whyUnavailable(request);
            warn("cannot search the requests from sequence " + sequence + ": " + why);
        } else if (isKnown && isInGap) {
            warn("the search continues at sequence " + sequence);
        }
        isInGap = !isKnown;
        if (request.getKeyHash().isEmpty()) {
            return false;
        }
        if (owner != null) {
            return isOf(owner, request);
        }
        return request.getKey().isEmpty()
                ? isOf("", request) || isOf(request.getCaller(), request)
                : request.getKey().equals(key);
    }

    private boolean isOf(String keyOwner, LoggedInput request) {
        return Arrays.equals(
                RequestKey.of(keyOwner, key).bytes(), request.getKeyHash().toByteArray());
    }

    private void warn(String message) {
        err.println("warning: " + message);
        err.flush();
    }
}
