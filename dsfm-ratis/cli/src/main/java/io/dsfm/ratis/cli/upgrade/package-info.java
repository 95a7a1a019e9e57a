/** Changing the application's version: {@code deploy}, {@code activate} and {@code differences}. */
@NullMarked
package io.dsfm.ratis.cli.upgrade;

import org.jspecify.annotations.NullMarked;
