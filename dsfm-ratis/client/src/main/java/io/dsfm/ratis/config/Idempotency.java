package io.dsfm.ratis.config;

import java.time.Duration;

/**
 * How long the group keeps idempotency keys and their results, in log time. The latest leader's values apply.
 *
 * <p>Threading: immutable.
 *
 * @param minRetention a key is kept at least this long; a full table refuses new keys instead; 1 s to 365 days,
 *     default 5 min
 * @param retention a key is kept at most this long; {@code minRetention} to 365 days, default 24 h
 * @param maxBytes new keys are refused while the keys within {@code minRetention} and their results have this size;
 *     64 KiB to 64 GiB, default 2 GiB
 * @param softMaxBytes older keys are evicted while all keys exceed this size; 64 KiB to {@code maxBytes}, default 64 MiB
 */
public record Idempotency(Duration minRetention, Duration retention, long maxBytes, long softMaxBytes) {

    /** The defaults. */
    public static final Idempotency DEFAULT =
            new Idempotency(Duration.ofMinutes(5), Duration.ofHours(24), 2L << 30, 64L << 20);

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(365);

    /** Uses one size for both limits. */
    public Idempotency(Duration minRetention, Duration retention, long maxBytes) {
        this(minRetention, retention, maxBytes, maxBytes);
    }

    static Idempotency read(YamlSection section) {
        Duration retention = section.duration("retention", SHORTEST, LONGEST, DEFAULT.retention);
        Duration fallback = retention.compareTo(DEFAULT.minRetention) < 0 ? retention : DEFAULT.minRetention;
        Duration least = section.duration("min-retention", SHORTEST, LONGEST, fallback);
        if (section.isValid() && least.compareTo(retention) > 0) {
            section.reject(
                    "min-retention",
                    DurationText.format(least),
                    "at most idempotency.retention, which is " + DurationText.format(retention));
        }
        long maxBytes = section.size("max-bytes", 64 << 10, 64L << 30, DEFAULT.maxBytes);
        long softMaxBytes = section.size(
                "soft-max-bytes", 64 << 10, maxBytes, section.has("max-bytes") ? maxBytes : DEFAULT.softMaxBytes);
        section.end();
        return new Idempotency(least, retention, maxBytes, softMaxBytes);
    }
}
