package io.dsfm.statemachine.testkit;

import java.util.List;

/**
 * Gives {@code dsfm check} the generator and the invariants of a test kit. The command finds the implementation among a
 * project's test classes. It needs a constructor without arguments.
 *
 * <pre>{@code
 * class LedgerCheckIT implements FaultCheck {
 *
 *     public TestKit kit() {
 *         return ServiceTestKit.of(Ledger.class).invariant("no overdraft", state -> ...);
 *     }
 *
 *     @Test
 *     void survivesFaults() {
 *         check();
 *     }
 * }
 * }</pre>
 */
public interface FaultCheck {

    /** Returns the kit with its settings, without running it. {@code dsfm check} calls this in its own process. */
    TestKit kit();

    /**
     * Runs {@code dsfm check} on this test's class path, and copies its output to standard output. The command is that of
     * the installation in the environment variable {@code DSFM_HOME}, or else the script {@code dsfm} in the working
     * directory, or else {@code dsfm} on the {@code PATH}.
     *
     * @param options options of the command, such as {@code "--seed", "7"}
     * @throws AssertionError if the check fails, or cannot run. The message has the command's report
     */
    default void check(String... options) {
        CheckProcess.run(getClass(), List.of(options));
    }
}
