/** Calling the application: {@code submit}, {@code query} and {@code tail}. */
@NullMarked
package io.dsfm.ratis.cli.call;

import org.jspecify.annotations.NullMarked;
