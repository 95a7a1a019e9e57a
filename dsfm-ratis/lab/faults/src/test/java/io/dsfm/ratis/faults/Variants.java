package io.dsfm.ratis.faults;

import io.dsfm.statemachine.StateMachineProvider;
import java.time.Duration;
import java.util.List;

/**
 * Gives each node the variants that a {@link Defect} calls for.
 *
 * <p>Threading: any thread.
 */
final class Variants {

    private static final String FIRST = "v1";
    private static final Duration DELAY = Duration.ofMillis(60);
    /** Long enough for a faster node to recover from the tie while a slower one still replays its log. */
    private static final Duration TIE_DELAY = Duration.ofMillis(500);

    final Defect defect;

    /** The node that has the defect's role and pace. */
    volatile String node = "";
    /** The sequence of the last wrong reply that any instance has computed. */
    volatile long wrongSequence;

    Variants(Defect defect) {
        this.defect = defect;
    }

    List<String> names() {
        return defect.policy() == Defect.Policy.AGREE ? List.of(FIRST, "v2") : List.of(FIRST);
    }

    List<StateMachineProvider> on(String host) {
        return names().stream()
                .<StateMachineProvider>map(variant -> new FaultyJournal.Provider(
                        variant,
                        defect.symptom(),
                        () -> bugOf(host, variant),
                        () -> delayOf(host, variant),
                        sequence -> wrongSequence = sequence))
                .toList();
    }

    /** Returns a variant for a replay or a restore. */
    List<StateMachineProvider> offline(boolean isFaulty) {
        return List.of(new FaultyJournal.Provider(
                FIRST,
                defect.symptom(),
                () -> isFaulty ? 1 : FaultyJournal.NO_BUG,
                () -> Duration.ZERO,
                sequence -> {}));
    }

    private int bugOf(String host, String variant) {
        if (!defect.isTie()) {
            return host.equals(node) ? 1 : FaultyJournal.NO_BUG;
        }
        if (defect.policy() == Defect.Policy.AGREE) {
            return variant.equals(FIRST) ? FaultyJournal.NO_BUG : 1;
        }
        // Two nodes with the same bug would be a majority.
        return host.equals(node) ? FaultyJournal.NO_BUG : Integer.parseInt(host.substring(1));
    }

    /** A second variant is never slow, so that it can reach a checkpoint before the first has contradicted it. */
    private Duration delayOf(String host, String variant) {
        if (!variant.equals(FIRST) || host.equals(node) != (defect.pace() == Defect.Pace.SLOWER)) {
            return Duration.ZERO;
        }
        return defect.isTie() ? TIE_DELAY : DELAY;
    }
}
