/** Rows in files: loading CSV and JSON Lines for {@code submit --file}, and writing dumps that load again. */
@NullMarked
package io.dsfm.ratis.cli.load;

import org.jspecify.annotations.NullMarked;
