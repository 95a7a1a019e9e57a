/** The {@code dsfm export} command. */
@NullMarked
package io.dsfm.export.command;

import org.jspecify.annotations.NullMarked;
