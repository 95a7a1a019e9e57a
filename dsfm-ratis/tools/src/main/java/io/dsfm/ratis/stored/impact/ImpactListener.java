package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.stored.past.PastEvent;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.Given;

/** Receives the differences that an {@link Impact} finds: the inputs in the order of the log, and then the rows. */
public interface ImpactListener {

    /** Whether a difference comes from the fix itself. */
    enum Origin {
        /** The builds behave differently on the same state. */
        DIRECT,
        /** The builds behave alike, but earlier differences changed the state. */
        CONSEQUENCE,
        /** A low-level state machine cannot be executed on the other side's state. */
        UNKNOWN;

        static Origin of(boolean isDirect) {
            return isDirect ? DIRECT : CONSEQUENCE;
        }
    }

    /** What one build did with an input. */
    record Side(Given output, StateMachineProvider build) {}

    /**
     * An input whose outputs differ, or that changes rows differently on the same state.
     *
     * @param directRows how many rows the builds change differently on the same state
     */
    record InputDifference(PastEvent event, Side actual, Side fixed, Origin origin, int directRows, IdNotes ids) {

        public boolean isSameOutput() {
            return actual.output().equals(fixed.output());
        }
    }

    /**
     * A row that differs at the end. The key and both values are JSON, and a value is {@code null} without a row.
     *
     * @param sinceSequence the input since which the row has differed; 0 for a migration
     */
    record RowDifference(String table, String key, String actual, String fixed, Origin origin, long sinceSequence) {

        public boolean isSinceMigration() {
            return sinceSequence == 0;
        }
    }

    /**
     * Why a call's ids may not be those that later inputs name.
     *
     * @param hasOtherCount whether both builds took ids, but not equally many, so that they were matched by their effects
     * @param isUncertain whether that match is a guess
     * @param hasExtra whether the fixed build got an id that the group never gave out
     */
    record IdNotes(boolean hasOtherCount, boolean isUncertain, boolean hasExtra) {
        static final IdNotes NONE = new IdNotes(false, false, false);
    }

    void onInput(InputDifference difference);

    /** Receives the notes on every call and migration of a service, even if it does not differ. */
    void onIds(IdNotes ids);

    void onRow(RowDifference difference);
}
