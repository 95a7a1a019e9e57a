package io.dsfm.maelstrom.node;

import io.dsfm.ratis.config.LeaderPriorities;
import io.dsfm.statemachine.StateMachineProvider;
import java.time.Duration;
import java.util.Map;

/**
 * A bug in the first instance of the first node.
 *
 * @param kind {@code DSFM_FAULT}
 * @param isOnLeader {@code DSFM_FAULT_ROLE}: whether leadership returns to that node, or to the others
 * @param isFaster {@code DSFM_FAULT_SPEED}: whether the correct instances are delayed, or the faulty one
 */
record VariantFault(Kind kind, boolean isOnLeader, boolean isFaster) {

    private static final Duration RETURN_DELAY = Duration.ofSeconds(1);

    enum Kind {
        NONE,
        /** The state is right, but some replies and answers are wrong. */
        REPLY,
        /** Some writes store another value, and reply as usual. */
        STATE,
        /** Some inputs and queries throw. */
        EXCEPTION
    }

    /** Adds the bug, or the delay that lets the faulty instance win. */
    StateMachineProvider applyTo(StateMachineProvider provider, boolean isFaulty) {
        if (kind == Kind.NONE) {
            return provider;
        }
        if (isFaulty) {
            return new FaultyVariant(provider, kind, !isFaster);
        }
        return isFaster ? new FaultyVariant(provider, Kind.NONE, true) : provider;
    }

    LeaderPriorities priorities(String self, boolean isFaulty) {
        return kind == Kind.NONE
                ? LeaderPriorities.NONE
                : new LeaderPriorities(Map.of(self, isFaulty == isOnLeader ? 1 : 0), RETURN_DELAY);
    }
}
