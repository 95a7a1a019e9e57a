/** Measures restarts and rollbacks of the {@code rocksdb} sample, by the size of its state. */
@NullMarked
package io.dsfm.ratis.ondisk;

import org.jspecify.annotations.NullMarked;
