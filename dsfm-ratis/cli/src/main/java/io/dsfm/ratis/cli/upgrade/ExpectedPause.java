package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionTried;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How long an activation is expected to delay results: the slowest node's trial conversion, since any node may lead or
 * be needed for the quorum.
 *
 * @param isSwitch whether any node has a switch to make
 * @param slowest the node with the longest conversion; empty if none converts
 * @param unmeasured the nodes that convert without reporting a duration
 */
record ExpectedPause(boolean isSwitch, String slowest, long nanos, List<String> unmeasured) {

    static ExpectedPause of(List<NodeAnswer<VersionTried>> tried, int version) {
        boolean isSwitch = false;
        String slowest = "";
        long nanos = 0;
        List<String> unmeasured = new ArrayList<>();
        for (NodeAnswer<VersionTried> answer : tried) {
            VersionTried result = answer.value();
            if (result == null || result.getPresentVersion() == version) {
                continue;
            }
            isSwitch = true;
            if (result.getMethod() == SwitchMethod.SWITCH_METHOD_UNKNOWN) {
                unmeasured.add(answer.address().node());
            } else if (result.getMethod() == SwitchMethod.SWITCH_METHOD_CONVERSION && result.getPauseNanos() >= nanos) {
                slowest = answer.address().node();
                nanos = result.getPauseNanos();
            }
        }
        return new ExpectedPause(isSwitch, slowest, nanos, unmeasured);
    }

    boolean isConversion() {
        return !slowest.isEmpty() || !unmeasured.isEmpty();
    }

    /** Returns a line for the operator, unless the group already runs the version. */
    Optional<String> describe() {
        if (!isSwitch) {
            return Optional.empty();
        }
        if (!unmeasured.isEmpty()) {
            return Optional.of("expected pause: unknown, because " + unmeasuredNodes());
        }
        return Optional.of(
                slowest.isEmpty()
                        ? "expected pause: none, because no conversion is needed"
                        : "expected pause: " + millis(nanos) + ", the trial conversion on " + slowest);
    }

    /** Returns why the pause may exceed the limit, or empty if it is within it. */
    Optional<String> excessOver(Duration limit) {
        String option = "--max-pause " + DurationText.format(limit);
        if (!unmeasured.isEmpty()) {
            return Optional.of(option + " cannot be checked: " + unmeasuredNodes());
        }
        return nanos <= limit.toNanos()
                ? Optional.empty()
                : Optional.of("the expected pause of " + millis(nanos) + " exceeds " + option
                        + "; a build that also executes the active version switches without a pause");
    }

    private String unmeasuredNodes() {
        return "an older version of DSFM runs on " + String.join(", ", unmeasured);
    }

    static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
    }
}
