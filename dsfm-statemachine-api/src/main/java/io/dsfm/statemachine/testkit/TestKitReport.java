package io.dsfm.statemachine.testkit;

import java.util.List;

/**
 * What a successful run covered. Assert on these counts to make sure that your inputs exercise features such as timers.
 *
 * @param inputs the number of inputs executed, including malformed ones
 * @param malformedInputs the number of inputs that the kit mutated
 * @param timerFirings the number of timers that fired
 * @param queries the number of queries
 * @param restores the number of snapshot restores
 * @param reverts the number of rollbacks; 0 if no variant is revertible
 * @param notes the checks that could not be made, and why
 */
public record TestKitReport(
        long inputs,
        long malformedInputs,
        long timerFirings,
        long queries,
        long restores,
        long reverts,
        List<String> notes) {

    /** Copies the notes. */
    public TestKitReport {
        notes = List.copyOf(notes);
    }

    TestKitReport withNotes(List<String> newNotes) {
        return new TestKitReport(inputs, malformedInputs, timerFirings, queries, restores, reverts, newNotes);
    }
}
