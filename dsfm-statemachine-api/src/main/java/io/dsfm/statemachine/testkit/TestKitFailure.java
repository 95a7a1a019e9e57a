package io.dsfm.statemachine.testkit;

/**
 * Thrown when a variant breaks the contract of {@link io.dsfm.statemachine.StateMachine}, or when variants disagree.
 * The message includes the failed check, the variants, the input, both outputs, the seed, a minimal counterexample, and
 * a line of code that reproduces it.
 *
 * <p>Threading: immutable.
 */
public final class TestKitFailure extends AssertionError {

    private static final long serialVersionUID = 1;

    /** The property that was violated. */
    public enum Check {
        /** Providers return valid names, matching versions and new instances. */
        PROVIDER,
        /** Variants produce the same reply. */
        REPLY,
        /** Variants emit the same events in the same order, for the same audiences. */
        EVENTS,
        /** Variants schedule and cancel the same timers in the same order. */
        TIMERS,
        /** Equal states have equal digests in all variants, and different states have different digests. */
        DIGEST,
        /** All variants write the same snapshot, and restoring it reproduces the state and all later behaviour. */
        SNAPSHOT,
        /** A rollback reproduces the marked state and all later behaviour. */
        REVERT,
        /** A query changes nothing, and all variants return the same answer. */
        QUERY,
        /** No method throws, and no output is {@linkplain io.dsfm.statemachine.Outputs#markFailed marked as failed}. */
        EXCEPTION,
        /** A truncated, padded or bit-flipped input gets the same reply from all variants. */
        MALFORMED_INPUT,
        /** A rejected input leaves the state unchanged. */
        REJECTION,
        /**
         * An input gets exactly one reply and a timer none; event types and the output size are within a node's limits.
         */
        OUTPUT_RULES,
        /** Executing the same inputs again produces the same bytes. */
        REPEATABILITY,
        /** The default locale has no effect. */
        LOCALE,
        /** The default time zone has no effect. */
        TIME_ZONE,
        /** The default charset has no effect. */
        CHARSET,
        /** Identity hash codes and the iteration order of hash collections have no effect. */
        HASH_ORDER,
        /** No system clock is read. */
        CLOCK,
        /** Random numbers are not used. */
        RANDOM,
        /** Threads are not started. */
        THREAD,
        /** Files are not used. */
        FILE,
        /** The network and other processes are not used. */
        NETWORK,
        /** The core count, memory size, system properties and environment variables are not read. */
        ENVIRONMENT,
        /** The provider's text format can format any bytes without throwing. */
        TEXT_FORMAT,
        /** Outputs and state do not depend on {@link io.dsfm.statemachine.InputContext#isReplay}. */
        REPLAY,
        /** Every state has the properties that were passed to {@link StateMachineTestKit#invariant}. */
        INVARIANT,
        /** Variants of a service send the same calls in the same order. */
        CALLS
    }

    private final Check check;
    private final String variant;
    private final long sequence;
    private final transient Recording recording;

    TestKitFailure(Check check, String variant, long sequence, Recording recording, String message, Throwable cause) {
        super(message, cause);
        this.check = check;
        this.variant = variant;
        this.sequence = sequence;
        this.recording = recording;
    }

    /** Returns a copy whose message has the hint as its second line. */
    TestKitFailure withHint(String hint) {
        int end = getMessage().indexOf('\n');
        String message =
                getMessage().substring(0, end) + "\n  " + hint + getMessage().substring(end);
        return new TestKitFailure(check, variant, sequence, recording, message, getCause());
    }

    /** The property that was violated. */
    public Check check() {
        return check;
    }

    /**
     * The variant at fault. When variants disagree, this is the one that is outvoted, or that also fails alone. If
     * neither test decides, the value is {@code one of: a, b}.
     */
    public String variant() {
        return variant;
    }

    /** The sequence of the failing input in the counterexample, or 0 if no input is involved. */
    public long sequence() {
        return sequence;
    }

    /** The smallest counterexample found; empty if the failure needs no steps. */
    public Recording recording() {
        return recording;
    }
}
