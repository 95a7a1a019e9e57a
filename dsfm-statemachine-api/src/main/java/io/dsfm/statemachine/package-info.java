/**
 * The service provider interface (SPI) that a replicated application implements.
 *
 * <p>An application is a specification of behaviour. Each implementation is a <em>variant</em>, and a running copy of a
 * variant is an <em>instance</em>. All instances in a group execute the same inputs in the same order, and must produce
 * identical outputs, digests and snapshots. The first output for an input is released as its result, and later outputs
 * are compared with it.
 *
 * <p>To write an application, implement {@link io.dsfm.statemachine.StateMachine}, and register a
 * {@link io.dsfm.statemachine.StateMachineProvider} for it with {@link java.util.ServiceLoader}. One variant is enough;
 * a second one lets DSFM detect bugs that identical replicas would share. A variant that can roll back cheaply also
 * implements {@link io.dsfm.statemachine.Revertible}, and one that can freeze a view of its state
 * {@link io.dsfm.statemachine.Freezable}. One that keeps its state in files has an {@link io.dsfm.statemachine.OnDiskProvider}.
 *
 * <p>An input can fail in three ways:
 *
 * <ul>
 *   <li><em>Rejection</em>: the input is malformed or not permitted. This is a normal result: reply with a stable error
 *       code, and leave the state unchanged. Every input must get a reply, however garbled it is.
 *   <li><em>Exception</em>: the variant has a bug, and the instance's state is unknown. The node quarantines the
 *       instance and logs the input's sequence. It then rebuilds the instance from a snapshot that a healthy instance
 *       took after that input. The other instances keep running.
 *   <li><em>Divergence</em>: two instances produce different outputs or digests for one input, so one of them has a
 *       bug. The node raises an alarm that names both.
 * </ul>
 *
 * <p>This package has no dependencies, and knows nothing about Raft, networks or threads.
 */
package io.dsfm.statemachine;
