/**
 * The deterministic core: execution with sessions and timers, arbitration between instances, release of results, and
 * the rules for voting and joining. It has no threads, clocks, futures or I/O, and does not depend on Ratis or Netty.
 * Each object is driven by one thread at a time.
 */
@NullMarked
package io.dsfm.ratis.core;

import org.jspecify.annotations.NullMarked;
