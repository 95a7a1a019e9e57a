/**
 * The test kit, which checks that an application's variants keep the contract of {@link
 * io.dsfm.statemachine.StateMachine} and agree with each other. It has no dependencies and works with any test framework.
 * Use {@link io.dsfm.statemachine.testkit.TwoVariants} for example-based tests, and {@link
 * io.dsfm.statemachine.testkit.StateMachineTestKit} for generated inputs:
 *
 * <pre>{@code
 * @Test
 * void variantsKeepTheContractAndAgree() {
 *     StateMachineTestKit.discover("counter")
 *             .inputs(() -> random -> random.bytes(random.below(9)))
 *             .rejections(reply -> reply[0] != 0)
 *             .count(100_000)
 *             .run();
 * }
 * }</pre>
 *
 * <p>All variants execute the same inputs, generated from a seed or replayed from a {@link
 * io.dsfm.statemachine.testkit.Recording}. A single variant is compared with itself. The kit checks:
 *
 * <ul>
 *   <li><b>Agreement.</b> Replies, events with their audiences, timers and digests are equal after every input.
 *   <li><b>Snapshots.</b> All variants write the same bytes. A restored instance has the same digest, behaves the same
 *       from then on, and has no old rollback points. Digests and snapshots map one to one. Snapshots are sampled less
 *       often as the state and the run grow.
 *   <li><b>Rollback</b>, including nested points, points after a restore, and point numbers with gaps or above 32 bits.
 *   <li><b>Earlier versions</b> that the variants also execute get the same checks in this JVM, beside the {@linkplain
 *       io.dsfm.statemachine.testkit.StateMachineTestKit#previousBuild(java.nio.file.Path) previous build} if there is
 *       one. So do the switch, its rollback and a downgrade.
 *   <li><b>Takeover.</b> A {@link io.dsfm.statemachine.Transferable} machine gets the same state from another instance as
 *       from a snapshot, and the other instance is unaffected.
 *   <li><b>Queries</b> change nothing.
 *   <li><b>Malformed inputs</b> (truncated, padded, bit-flipped or random) get the same reply from all variants. A
 *       separate run tries extreme lengths from 0 to 65,536 bytes, a node's default limit, and takes snapshots.
 *   <li><b>Limits.</b> No output exceeds a node's limit, and the text format accepts any bytes.
 *   <li><b>Determinism.</b> A bytecode scan looks for clocks, random numbers, threads, files, the network and the
 *       environment. Child JVMs repeat the first 20,000 inputs with different locales, time zones, charsets and identity
 *       hash codes, and record the use of files and threads. More JVMs are used if the code calls {@code Set.of} or
 *       {@code Map.of}, whose order differs between JVMs. Reflection and native code are caught only by their effects.
 *   <li><b>Static state.</b> A mutable static field is a warning, and a failure if results depend on it.
 *   <li><b>Libraries</b> are scanned too, except for their class initializers. Logging is exempt, and the internals of
 *       Protobuf and Jackson are checked only by their effects.
 *   <li><b>Replay.</b> Nothing depends on {@link io.dsfm.statemachine.InputContext#isReplay}.
 * </ul>
 *
 * <p>A {@link io.dsfm.statemachine.testkit.TestKitFailure} includes a minimal counterexample and the code that reproduces
 * it. If a failure needs more steps than the kit retains, rerun the test with the reported seed and count.
 */
package io.dsfm.statemachine.testkit;
