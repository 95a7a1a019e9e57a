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
    private long doubts;
    private long hints;
    private int hintsMin;
    private boolean isConfirmed;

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
        isConfirmed = true;
    }

    /** Records a cell that fits only the usual reading, but may be a typo or chance. It confirms just one doubtful cell. */
    void hint() {
        hints++;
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
        if (!isConfirmed && hints < Math.max(doubts, hintsMin)) {
            throw firstAmbiguity;
        }
        if (!isConfirmed && warning != null) {
            notices.accept(warning);
        }
    }
}
