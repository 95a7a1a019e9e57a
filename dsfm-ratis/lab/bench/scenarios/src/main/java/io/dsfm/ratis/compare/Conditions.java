package io.dsfm.ratis.compare;

import java.nio.file.Path;
import java.time.Duration;

/**
 * What all turns of a comparison have in common.
 *
 * @param root the checkout that runs the comparison
 * @param flow the LOBSTER message file
 * @param isProfiled whether to make flight recordings
 */
record Conditions(Path root, Path flow, int warmUpSeconds, boolean isQuick, boolean isProfiled) {

    /** The length of a step that takes this long in a full run. */
    Duration seconds(int seconds) {
        return Duration.ofSeconds(isQuick ? 1 : seconds);
    }

    /** The path of a tool of the JDK that runs the comparison. */
    static String jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }
}
