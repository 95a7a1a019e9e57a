/** The layout of a continuous archive in an object store, and its view as a backup. Knows nothing of running nodes. */
@NullMarked
package io.dsfm.ratis.stored.archive;

import org.jspecify.annotations.NullMarked;
