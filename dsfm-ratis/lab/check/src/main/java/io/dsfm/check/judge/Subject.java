package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import org.jspecify.annotations.Nullable;

/** What a replay has the application do. */
sealed interface Subject {

    /** Creates the initial state. */
    record Start() implements Subject {}

    /** A client's input. */
    record Request(ReplayedInput input) implements Subject {}

    /**
     * A timer.
     *
     * @param origin the input that set it, or set the timer that set it; null for one of a migration
     */
    record Timer(long id, @Nullable ReplayedInput origin) implements Subject {}

    record Query(Call call) implements Subject {}

    /** The switch to another version. */
    record Migration(int version) implements Subject {}
}
