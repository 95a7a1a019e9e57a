package io.dsfm.ratis.config;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Which members should lead. Leadership returns to the healthy voter with the highest priority.
 *
 * <p>Threading: immutable.
 *
 * @param byNode the priorities by node id; 0 to 100, default 0. A node uses only its own, and reports it to the others
 * @param returnDelay how long a node must have been healthy, and the leader in office, before leadership returns to
 *     that node; 100 ms to 1 h, default 30 s
 */
public record LeaderPriorities(Map<String, Integer> byNode, Duration returnDelay) {

    static final int PRIORITY_MAX = 100;
    static final Duration DELAY_MIN = Duration.ofMillis(100);
    static final Duration DELAY_MAX = Duration.ofHours(1);

    /** No member is preferred. */
    public static final LeaderPriorities NONE = new LeaderPriorities(Map.of(), Duration.ofSeconds(30));

    /** Checks the ranges, and copies the priorities other than 0. */
    public LeaderPriorities {
        byNode.forEach((node, priority) -> {
            if (priority < 0 || priority > PRIORITY_MAX) {
                throw new IllegalArgumentException("invalid leader priority: node=" + node + ", priority=" + priority
                        + ", accepted: 0 to " + PRIORITY_MAX);
            }
        });
        if (returnDelay.compareTo(DELAY_MIN) < 0 || returnDelay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("invalid value: returnDelay=" + returnDelay + ", accepted: "
                    + DurationText.format(DELAY_MIN) + " to " + DurationText.format(DELAY_MAX));
        }
        byNode = byNode.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns a node's priority. */
    public int of(String node) {
        return byNode.getOrDefault(node, 0);
    }
}
