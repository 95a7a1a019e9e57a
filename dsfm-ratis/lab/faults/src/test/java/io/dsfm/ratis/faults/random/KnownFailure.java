package io.dsfm.ratis.faults.random;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures that today's nodes are known to have. Each needs both its cause and its symptom, so that it hides as little else as
 * possible. The first match counts. Delete an entry with its fix, and add the bug to {@code injected-bugs.txt}.
 */
enum KnownFailure {
    ;

    static Optional<KnownFailure> of(Outcome outcome, Violation violation) {
        return Stream.of(values())
                .filter(known -> known.matches(outcome, violation))
                .findFirst();
    }

    /** Each constant overrides this. */
    boolean matches(Outcome outcome, Violation violation) {
        return false;
    }
}
