package io.dsfm.ratis.api.call;

import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.IdempotencyKeys;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call, and what its headers ask for.
 *
 * @param caller the original caller, whose rights apply
 * @param key the idempotency key, without quotes; null for none
 * @param release the release level that the caller asks for; null for the group's
 * @param timeout the time until the caller's deadline; null for the default
 * @param trace null unless the call is traced
 * @param shard the shard that the caller names; null for none
 * @param isLight see {@link Admission}
 */
public record CallOptions(
        Caller caller,
        @Nullable String key,
        @Nullable Release release,
        @Nullable Duration timeout,
        @Nullable CallTrace trace,
        @Nullable String shard,
        boolean isLight) {

    public static final String KEY_HEADER = "idempotency-key";

    public static final String RELEASE_HEADER = "dsfm-release";

    /** Names a shard, in a request and in its response. */
    public static final String SHARD_HEADER = "dsfm-shard";

    /** Creates the options of a call that is not traced, and names no shard. */
    public CallOptions(Caller caller, @Nullable String key, @Nullable Release release, @Nullable Duration timeout) {
        this(caller, key, release, timeout, null, null, false);
    }

    /**
     * Reads the options from a call's headers.
     *
     * @param headers returns all values of the header with the given lower-case name; empty if it is absent
     * @throws Refusal if a header is repeated or invalid
     */
    public static CallOptions parse(Caller caller, Function<String, List<String>> headers, @Nullable Duration timeout)
            throws Refusal {
        String key = single(KEY_HEADER, headers);
        String release = single(RELEASE_HEADER, headers);
        return new CallOptions(
                caller,
                key == null ? null : key(key),
                release == null ? null : release(release),
                timeout,
                null,
                shardOf(headers),
                false);
    }

    /** Returns the shard that the headers name, or null. */
    public static @Nullable String shardOf(Function<String, List<String>> headers) throws Refusal {
        return single(SHARD_HEADER, headers);
    }

    public CallOptions withTimeout(@Nullable Duration value) {
        return new CallOptions(caller, key, release, value, trace, shard, isLight);
    }

    public CallOptions withCaller(Caller value) {
        return new CallOptions(value, key, release, timeout, trace, shard, isLight);
    }

    public CallOptions withTrace(@Nullable CallTrace value) {
        return Objects.equals(value, trace)
                ? this
                : new CallOptions(caller, key, release, timeout, value, shard, isLight);
    }

    public CallOptions admittedBy(Admission.Permit permit) {
        return permit.isLight() ? new CallOptions(caller, key, release, timeout, trace, shard, true) : this;
    }

    private static @Nullable String single(String name, Function<String, List<String>> headers) throws Refusal {
        List<String> values = headers.apply(name);
        if (values.size() > 1) {
            throw Refusal.invalid("repeated header: " + name + "=" + Refusal.quote(values.get(0)) + " and "
                    + Refusal.quote(values.get(1)) + ", accepted: one value");
        }
        return values.isEmpty() ? null : values.get(0).strip();
    }

    /** A proxy or client library may join repeated headers with a comma, so a bare key cannot contain one. */
    private static String key(String value) throws Refusal {
        String key = value.startsWith("\"") ? unquote(value) : value.indexOf(',') < 0 ? value : null;
        if (key == null || key.isBlank() || IdempotencyKeys.problem(key, "") != null) {
            throw Refusal.invalidHeader(
                    KEY_HEADER,
                    value,
                    "one key of 1 to " + IdempotencyKeys.KEY_CHARS_MAX
                            + " printable ASCII characters, such as a UUID, in double quotes if it contains a comma");
        }
        return key;
    }

    /** Decodes a string of RFC 8941, section 3.3.3. Returns null if it is malformed. */
    private static @Nullable String unquote(String value) {
        StringBuilder key = new StringBuilder();
        for (int i = 1; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"') {
                return i == value.length() - 1 ? key.toString() : null;
            }
            if (c == '\\' && !value.startsWith("\"", i + 1) && !value.startsWith("\\", i + 1)) {
                return null;
            }
            key.append(c == '\\' ? value.charAt(++i) : c);
        }
        return null;
    }

    private static Release release(String value) throws Refusal {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "committed" -> Release.COMMITTED;
            case "covered" -> Release.COVERED;
            case "local" -> Release.LOCAL;
            default -> throw Refusal.invalidHeader(RELEASE_HEADER, value, "committed, covered, local");
        };
    }
}
