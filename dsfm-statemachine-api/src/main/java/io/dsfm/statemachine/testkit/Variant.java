package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;

/**
 * A variant under test.
 *
 * @param name the name in messages; a single variant runs twice, under two names
 * @param provider creates its instances
 * @param outputBytesMax the output limit for one input
 * @param version the active version of its new instances
 */
record Variant(String name, StateMachineProvider provider, int outputBytesMax, int version) {

    /** A variant at its provider's own version. */
    Variant(String name, StateMachineProvider provider, int outputBytesMax) {
        this(name, provider, outputBytesMax, provider.specificationVersion());
    }

    /** A variant without an output limit. */
    Variant(String name, StateMachineProvider provider) {
        this(name, provider, Integer.MAX_VALUE);
    }
}
