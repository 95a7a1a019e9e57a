package io.dsfm.demo.drill;

import io.dsfm.sample.matching.MatchingProvider;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.Map;

/** The variants of the application {@value #APPLICATION}. */
public abstract class DrillProvider implements MatchingProvider {

    /** The matching engine under a different application name. */
    public static final String APPLICATION = "matching-drill";

    public static final String FAULTY = "faulty";

    /** A setting of the faulty variant: the bytes of garbage that it allocates per input. */
    public static final String GARBAGE = "garbage-bytes";

    private final StateMachineProvider engine;
    private final String variant;

    DrillProvider(StateMachineProvider engine, String variant) {
        this.engine = engine;
        this.variant = variant;
    }

    /** The matching engine's {@code tree} variant, unchanged. */
    public static final class Tree extends DrillProvider {
        public Tree() {
            super(new TreeProvider(), "tree");
        }
    }

    /** The matching engine's {@code ladder} variant, unchanged. */
    public static final class Ladder extends DrillProvider {
        public Ladder() {
            super(new LadderProvider(), "ladder");
        }
    }

    /** The {@code ladder} variant with injected faults. */
    public static final class Faulty extends DrillProvider {
        public Faulty() {
            super(new LadderProvider(), FAULTY);
        }

        @Override
        public StateMachine create() {
            return create(Map.of());
        }

        @Override
        public StateMachine create(Map<String, String> settings) {
            if (!settings.keySet().stream().allMatch(GARBAGE::equals)) {
                throw new IllegalArgumentException(
                        "unknown setting: found=" + settings.keySet() + ", accepted: " + GARBAGE);
            }
            return new FaultyEngine(super.create(), Integer.parseInt(settings.getOrDefault(GARBAGE, "0")));
        }
    }

    @Override
    public String application() {
        return APPLICATION;
    }

    @Override
    public String variant() {
        return variant;
    }

    @Override
    public StateMachine create() {
        return engine.create();
    }
}
