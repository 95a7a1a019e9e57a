package io.dsfm.demo.check;

import java.util.List;

/**
 * The outcome of verifying a run.
 *
 * @param acknowledged inputs with at least one result
 * @param lost inputs without a result
 * @param duplicated results for an input that already has one, or with a sequence that is already used
 * @param gaps sequences between 1 and {@code lastSequence} that no result has
 * @param contradicted results that differ from the model's, or that belong to an input that was never submitted
 * @param reordered inputs that were executed after a later input of the same client
 * @param reversed results whose index or timestamp is lower than that of the preceding sequence
 * @param lastSequence the highest sequence seen; 0 if there are no results
 * @param findings descriptions of the first few violations of each kind
 */
public record Verdict(
        long submitted,
        long acknowledged,
        long lost,
        long duplicated,
        long gaps,
        long contradicted,
        long reordered,
        long reversed,
        long lastSequence,
        List<String> findings) {

    /** Whether there are no violations. */
    public boolean clean() {
        return lost == 0 && duplicated == 0 && gaps == 0 && contradicted == 0 && reordered == 0 && reversed == 0;
    }
}
