/**
 * The drivers that {@code dsfm bench} and the peer benchmark share: {@link io.dsfm.ratis.bench.driver.DsfmDriver} for
 * DSFM, and {@link io.dsfm.ratis.bench.driver.PlainServer} with {@link io.dsfm.ratis.bench.driver.PlainClient} for
 * plain Ratis.
 *
 * <p>A driver handles the measured requests. It must not know the application, the settings, or how the server
 * processes are started, because each benchmark chooses its own.
 */
@NullMarked
package io.dsfm.ratis.bench.driver;

import org.jspecify.annotations.NullMarked;
