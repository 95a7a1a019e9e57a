/**
 * Compares DSFM with plain Apache Ratis on one machine. Both replicate the same application in separate processes, and
 * alternately receive the same load.
 *
 * <p>The baseline is what a Ratis user would write: a {@code RaftServer} whose state machine executes each entry at
 * commit, and the Ratis client. The measuring code sees both sides only as a
 * {@link io.dsfm.ratis.bench.RunningSystem}. The caller supplies the application and its inputs through
 * {@link io.dsfm.ratis.bench.BenchOptions} and {@link io.dsfm.ratis.bench.InputFlow}.
 */
@NullMarked
package io.dsfm.ratis.bench;

import org.jspecify.annotations.NullMarked;
