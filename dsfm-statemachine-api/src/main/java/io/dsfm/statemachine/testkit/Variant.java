package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;

/**
 * A variant under test.
 *
 * @param name the name in messages; a single variant runs twice, under two names
 * @param outputBytesMax the output limit for one input
 * @param version the active version of its new instances
 * @param replays the inputs that its instances see as replayed
 * @param invariants the properties to check in its instances
 */
record Variant(
        String name,
        StateMachineProvider provider,
        int outputBytesMax,
        int version,
        Replays replays,
        List<Invariant> invariants) {

    /** The inputs for which {@link io.dsfm.statemachine.InputContext#isReplay} is true. */
    enum Replays {
        NONE,
        ALL,
        /** About half, for code that reacts when the flag changes. */
        SOME;

        boolean includes(long sequence) {
            return this == ALL || (this == SOME && Digest64.mix(sequence) < 0);
        }
    }

    /** A variant at its provider's own version, which replays nothing. */
    Variant(String name, StateMachineProvider provider, int outputBytesMax) {
        this(name, provider, outputBytesMax, provider.specificationVersion(), Replays.NONE, List.of());
    }

    /** A variant under its own name, without an output limit. */
    Variant(StateMachineProvider provider) {
        this(provider.variant(), provider, Integer.MAX_VALUE);
    }

    Variant at(int earlier) {
        return new Variant(name + "/version-" + earlier, provider, outputBytesMax, earlier, replays, invariants);
    }

    Variant replaying(Replays inputs) {
        return new Variant(name, provider, outputBytesMax, version, inputs, invariants);
    }

    Variant checking(List<Invariant> properties) {
        return new Variant(name, provider, outputBytesMax, version, replays, List.copyOf(properties));
    }

    /** Creates an instance to learn the class of the variant's machines. */
    Class<?> machineClass() {
        try (TestInstance instance = new TestInstance(this, 0)) {
            return instance.machineClass();
        }
    }
}
