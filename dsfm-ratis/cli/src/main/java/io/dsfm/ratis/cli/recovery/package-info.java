/** Surviving the loss of data: backups, the archive, and verifying, restoring and recovering from them. */
@NullMarked
package io.dsfm.ratis.cli.recovery;

import org.jspecify.annotations.NullMarked;
