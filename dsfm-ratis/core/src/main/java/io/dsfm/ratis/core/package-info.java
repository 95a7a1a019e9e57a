/**
 * DSFM's rules, as three mechanisms: instances {@linkplain io.dsfm.ratis.core.race race} on one log, the leader
 * {@linkplain io.dsfm.ratis.core.release releases} the earliest output, and an
 * {@linkplain io.dsfm.ratis.core.election election} picks a node that has computed the released results. The module's
 * {@code README.md} defines the terms and states the rules.
 *
 * <p>The core has no threads, clocks, futures or I/O, and does not depend on Ratis or Netty. Each object is driven by
 * one thread at a time.
 */
@NullMarked
package io.dsfm.ratis.core;

import org.jspecify.annotations.NullMarked;
