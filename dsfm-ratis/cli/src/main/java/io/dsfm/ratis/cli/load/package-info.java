/** {@code dsfm submit --file}: sends the rows that the loader reads to a group or its shards, and keeps the checkpoint. */
@NullMarked
package io.dsfm.ratis.cli.load;

import org.jspecify.annotations.NullMarked;
