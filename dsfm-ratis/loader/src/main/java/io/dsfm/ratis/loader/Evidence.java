package io.dsfm.ratis.loader;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the cells of a file say about one usual reading, such as "this column has decimal points". Ambiguous cells always get the
 * usual reading, so the evidence decides only whether the file loads. The order of the cells does not matter.
 */
final class Evidence {
    private Cell.@Nullable Refusal firstAmbiguity;
    private @Nullable Cell firstContradiction;
    private @Nullable String warning;
    private String supportedOption = "";
    private long doubts;
    private long hints;
    private int hintsMin;
    private long supportedDoubts;
    private long confirmations;
    private boolean isDisputed;

    /** Records a cell whose reading holds unless another cell contradicts it. {@code readings} names the option that decides. */
    void assume(Supplier<Cell.Refusal> readings) {
        if (firstAmbiguity == null) {
            firstAmbiguity = readings.get();
        }
    }

    /** Records a cell whose reading also needs a confirmation. */
    void doubt(Supplier<Cell.Refusal> readings) {
        assume(readings);
        doubts++;
    }

    /** Like {@link #doubt}, for a cell whose other reading is so likely that a single hint is never enough. */
    void doubtStrongly(Supplier<Cell.Refusal> readings) {
        doubt(readings);
        hintsMin = 2;
    }

    /** Records a cell that its format's standard defines, although a rare export has another meaning for it. */
    void warnUnlessConfirmed(Supplier<Cell.Refusal> readings) {
        if (warning == null) {
            warning = "warning: " + readings.get().getMessage() + "; the first reading is used";
        }
    }

    /** Records a cell that rules out the other reading. */
    void confirm() {
        confirmations++;
    }

    /**
     * Records a cell that fits only the reading of {@code option}, but may be a typo or chance. It lets just one doubtful cell
     * load, with a warning.
     */
    void hint(String option) {
        supportedOption = option;
        hints++;
    }

    /**
     * Records a cell that fits {@code option} and may be a typo, but that correct data has at least once in {@code doubtfulCells}.
     * A file that depends on such cells loads with a warning.
     */
    void support(String option, int doubtfulCells) {
        supportedOption = option;
        supportedDoubts += doubtfulCells;
    }

    /** Records that default exports need the reading of {@code option}, so that the file loads even without a confirmation. */
    void presume(String option) {
        support(option, Integer.MAX_VALUE);
    }

    /** Records, after the last row, that another column has the other reading. Doubts then need two confirmations. */
    void dispute() {
        isDisputed = doubts > 0;
    }

    /** Records a cell that does not fit the usual reading. */
    void contradict(Cell cell) {
        if (firstContradiction == null) {
            firstContradiction = cell;
        }
    }

    /** Refuses the file unless the usual reading holds, or no cell depends on it. */
    void requireSettled(Consumer<String> notices) {
        if (firstAmbiguity != null && firstContradiction != null) {
            throw firstAmbiguity.since(firstContradiction);
        }
        if (confirmations >= (isDisputed ? 2 : 1)) {
            return;
        }
        long unsettled = Math.max(doubts, hintsMin) - hints;
        if (isDisputed || unsettled > supportedDoubts) {
            throw firstAmbiguity;
        }
        if (doubts > 0) {
            notices.accept("warning: " + firstAmbiguity.getMessage() + "; " + supportedOption
                    + " is assumed, but no cell proves it");
        } else if (warning != null) {
            notices.accept(warning);
        }
    }
}
