package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * An operation that a client is about to invoke.
 *
 * @param value the argument, in the history's format
 * @param hasEffect false for reads, which count as definite failures after any error
 * @param isFinal whether it runs after all faults were healed
 */
public record Invocation(String function, JsonNode value, boolean hasEffect, boolean isFinal) {

    static Invocation write(String function, JsonNode value) {
        return new Invocation(function, value, true, false);
    }

    static Invocation read(String function, JsonNode value) {
        return new Invocation(function, value, false, false);
    }

    Invocation asFinal() {
        return new Invocation(function, value, hasEffect, true);
    }
}
