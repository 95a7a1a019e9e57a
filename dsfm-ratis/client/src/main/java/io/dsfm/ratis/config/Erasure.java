package io.dsfm.ratis.config;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The age by which data that the application has deleted is in none of a node's files.
 *
 * @param maxAge the overall limit; 10 s to 10 years
 * @param log the limit for the log and the snapshots; at most half of {@code maxAge}, since snapshots hold older replies
 * @param results the limit for the result stream; at most {@code maxAge}
 */
public record Erasure(Duration maxAge, Duration log, Duration results) {

    static final String ENGINE_SETTING = "max-age";
    private static final Duration SHORTEST = Duration.ofSeconds(5);
    private static final Duration LONGEST = Duration.ofDays(3_650);

    static Erasure read(YamlSection section, NodeConfig.SessionLimits sessions) {
        Duration age = section.duration("max-age", SHORTEST.multipliedBy(2), LONGEST, LONGEST);
        Duration half = age.dividedBy(2);
        Duration replies = sessions.timeout().plus(sessions.idempotency().retention());
        if (replies.compareTo(half) > 0) { // shortening them silently would let a retry execute twice
            section.reject(
                    "max-age",
                    DurationText.format(age),
                    "at least " + DurationText.format(replies.multipliedBy(2))
                            + ", which is twice the sum of sessions.timeout and idempotency.retention; or lower those two");
        }
        return new Erasure(
                age, section.duration("log", SHORTEST, half, half), section.duration("results", SHORTEST, age, age));
    }

    /** Passes the limit to the disk engine, which runs in the application's jar and owns its files. */
    static List<InstanceProfile> apply(@Nullable Erasure limits, List<InstanceProfile> instances) {
        return limits == null
                ? List.copyOf(instances)
                : instances.stream().map(limits::applyTo).toList();
    }

    private InstanceProfile applyTo(InstanceProfile one) {
        Map<String, String> settings = new LinkedHashMap<>(one.settings());
        if (one.variant().matches("(.+-)?disk")) {
            settings.put(ENGINE_SETTING, maxAge.toSeconds() + "s");
        }
        return new InstanceProfile(one.variant(), one.name(), settings, one.process(), one.jar(), one.role());
    }
}
