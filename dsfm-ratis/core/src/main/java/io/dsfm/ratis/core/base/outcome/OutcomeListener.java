package io.dsfm.ratis.core.base.outcome;

import java.util.function.Consumer;

/** Receives a {@code Replica}'s outcomes in position order, each as soon as it exists. */
public interface OutcomeListener {
    /**
     * Reports an ordinary result, without creating an object for it.
     *
     * @param start the first result of its run, which is the same object for the whole run. It can now be
     *     {@linkplain ResultRun#slice sliced} through {@code position}
     */
    void onResult(ResultRun start, long position);

    /** Reports any other outcome. */
    void onOutcome(Outcome outcome);

    /** Returns a listener that passes on every outcome as an object. */
    static OutcomeListener of(Consumer<Outcome> outcomes) {
        return new OutcomeListener() {
            @Override
            public void onResult(ResultRun start, long position) {
                outcomes.accept(start.at(position));
            }

            @Override
            public void onOutcome(Outcome outcome) {
                outcomes.accept(outcome);
            }
        };
    }
}
