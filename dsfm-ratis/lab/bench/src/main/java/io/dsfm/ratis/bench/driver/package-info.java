/**
 * The benchmark driver, which {@code dsfm bench}, the peer benchmark, the ledger scenarios and the variant race share.
 *
 * <p>A scenario starts its servers with {@code LocalCluster} or {@link io.dsfm.ratis.bench.driver.ServerProcesses}. Its setups then take
 * turns in {@link io.dsfm.ratis.bench.driver.Rounds}. A turn applies a load and yields {@link io.dsfm.ratis.bench.driver.Figures}, which
 * a {@link io.dsfm.ratis.bench.driver.Recorder} stores. {@link io.dsfm.ratis.bench.driver.Results} selects from the stored turns, and
 * reduces a figure to its {@link io.dsfm.ratis.bench.driver.Spread}.
 *
 * <p>The driver must not know an application or a scenario. It runs on each peer's class path, so all classes but {@link
 * io.dsfm.ratis.bench.driver.DsfmDriver} use no library other than the harness, Jackson and HdrHistogram.
 */
@NullMarked
package io.dsfm.ratis.bench.driver;

import org.jspecify.annotations.NullMarked;
