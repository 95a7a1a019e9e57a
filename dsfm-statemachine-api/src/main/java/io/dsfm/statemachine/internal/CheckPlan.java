package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a test kit tells {@code dsfm check} about an application. Its methods that take a machine accept only those of
 * {@link #provider}.
 *
 * <p>Threading: one thread at a time.
 */
public interface CheckPlan {

    /** An input or timer that a machine has just executed. A timer has an anonymous sender and an empty input. */
    record Executed(StateMachine machine, Recipient sender, byte[] input, VersionDifference.Given output) {}

    /** The variant whose state the invariants can read. */
    StateMachineProvider provider();

    /** Returns new calls for a seed, or nothing if the kit was given no generator. */
    Optional<CallSource> calls(long seed);

    /** Tells which replies to inputs are rejections; empty if the kit was not told. */
    Optional<Predicate<byte[]>> rejections();

    /** The invariants by name, in the order of their declaration. Each returns false or throws if it is violated. */
    Map<String, Predicate<StateMachine>> invariants();

    /** The invariants of outputs, in the same form as {@link #invariants}. */
    default Map<String, Predicate<Executed>> outputInvariants() {
        return Map.of();
    }

    /** Prefixes of the names of code and fields that cannot affect results. */
    List<String> allowed();

    /**
     * Starts watching the fields that must never change, which only a service has.
     *
     * @return supplies the qualified name of a field that has changed since
     */
    default Supplier<Optional<String>> watchFields(StateMachine machine) {
        return Optional::empty;
    }
}
