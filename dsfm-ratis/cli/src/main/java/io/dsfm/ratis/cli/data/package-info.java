/** Looking at data and at its past: {@code table}, {@code history}, {@code impact} and {@code replay}. */
@NullMarked
package io.dsfm.ratis.cli.data;

import org.jspecify.annotations.NullMarked;
