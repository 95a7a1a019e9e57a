/**
 * The load generator shared by the benchmarks, the demo and the Maelstrom harness.
 *
 * <p>It knows nothing about the system under test: a request is a call that returns a future. It uses no other part of
 * DSFM, so the peer benchmark can put it on any peer's class path.
 */
@NullMarked
package io.dsfm.ratis.harness.load;

import org.jspecify.annotations.NullMarked;
