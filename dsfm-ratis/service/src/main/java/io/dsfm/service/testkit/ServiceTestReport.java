package io.dsfm.service.testkit;

import io.dsfm.statemachine.testkit.TestKitReport;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a successful run of the {@link ServiceTestKit} covered.
 *
 * @param variants the variants that were tested
 * @param successes for each generated method, the number of calls that were not rejected
 * @param checks the numbers of inputs, timers, restores and rollbacks
 */
public record ServiceTestReport(List<String> variants, Map<String, Long> successes, TestKitReport checks) {

    /** Copies the collections. */
    public ServiceTestReport {
        variants = List.copyOf(variants);
        successes = Collections.unmodifiableMap(new LinkedHashMap<>(successes));
    }

    /** The methods of which only rejections were tested. Give the kit an example of each. */
    public List<String> neverSucceeded() {
        return successes.keySet().stream()
                .filter(method -> successes.getOrDefault(method, 0L) == 0)
                .toList();
    }
}
