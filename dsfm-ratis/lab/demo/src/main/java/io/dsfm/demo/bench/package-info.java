/**
 * The {@code dsfm bench} command. It supplies the applications (the matching engine or a counter), their inputs and the
 * command line; {@link io.dsfm.ratis.bench} does the measuring.
 */
@NullMarked
package io.dsfm.demo.bench;

import org.jspecify.annotations.NullMarked;
