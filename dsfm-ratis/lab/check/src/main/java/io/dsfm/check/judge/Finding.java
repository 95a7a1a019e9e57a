package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Something that went wrong.
 *
 * @param summary one line
 * @param culprit the first call that went wrong, or null if the finding concerns no call
 * @param evidence values by their label, in the order of their display
 */
public record Finding(
        Mistake mistake, String summary, @Nullable Culprit culprit, List<Evidence> evidence) {

    /**
     * A call or a timer.
     *
     * @param text the call as a line of text
     * @param sequence its place in the log; 0 for a query or a call that is not there
     * @param sent what its client saw; null for a timer, and if no client got a reply to it
     */
    public record Culprit(
            String method,
            String text,
            long sequence,
            @Nullable Call sent) {}

    /**
     * A fact that supports the finding.
     *
     * @param call another call that it is about, or null
     */
    public record Evidence(
            String label, String value, @Nullable Call call) {

        Evidence(String label, String value) {
            this(label, value, null);
        }
    }

    static Finding of(Mistake mistake, String summary, @Nullable Culprit culprit, Evidence... evidence) {
        return new Finding(mistake, summary, culprit, List.of(evidence));
    }

    Finding as(Mistake other) {
        return new Finding(other, summary, culprit, evidence);
    }

    Finding with(Evidence more) {
        return new Finding(
                mistake,
                summary,
                culprit,
                Stream.concat(evidence.stream(), Stream.of(more)).toList());
    }
}
