package io.dsfm.statemachine.testkit;

/**
 * One action of a run, applied to all instances or to those of one variant. A step depends only on earlier steps, and
 * every list of steps is valid, so the shrinker can remove any of them.
 */
sealed interface Step {

    /** A step that goes into the log, and advances the index and the time. */
    sealed interface Logged extends Step permits Input, Timers {
        When when();
    }

    /**
     * How a step advances the index and the time.
     *
     * @param indexStep 0 to stay in the same entry, or more
     * @param toDeadline whether time first jumps to the next timer deadline, if there is one
     * @param nanos the time to add; may be negative with {@code toDeadline}, but time never goes backwards
     */
    record When(long indexStep, boolean toDeadline, long nanos) {
        /** The next entry, a microsecond later. */
        static final When NEXT = new When(1, false, 1_000);
    }

    /** A client's input. */
    record Input(When when, long clientId, byte[] bytes, Mutation kind, String caller) implements Logged {
        public Input(When when, long clientId, byte[] bytes, Mutation kind) {
            this(when, clientId, bytes, kind, "");
        }
    }

    /** Fires up to {@code limit} timers that are due. */
    record Timers(When when, int limit) implements Logged {}

    /** A query, sent to every instance. */
    record Query(byte[] bytes, String caller) implements Step {
        public Query(byte[] bytes) {
            this(bytes, "");
        }
    }

    /**
     * Takes a snapshot of every variant, and restores it into every variant.
     *
     * @param used whether to restore into instances that already have state
     * @param future for how many steps the restored instances are compared with the originals
     */
    record Snapshot(boolean used, int future) implements Step {}

    /** A rollback step, which applies to the instances of one variant. */
    sealed interface Undo extends Step permits Mark, Try, Revert, Rewind, Forget {
        String variant();
    }

    record Mark(String variant) implements Undo {}

    /** Executes an entry speculatively, to be rolled back later. */
    record Try(String variant, Logged logged) implements Undo {}

    /** Rolls back to the speculative mark that is {@code depth} below the newest one. */
    record Revert(String variant, int depth) implements Undo {}

    /** Rolls back to the oldest non-speculative mark, and executes the later entries again. */
    record Rewind(String variant) implements Undo {}

    /** Drops every mark except the newest. */
    record Forget(String variant) implements Undo {}
}
