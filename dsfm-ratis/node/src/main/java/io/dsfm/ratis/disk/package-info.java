/** Keeps slow file system work off the request path, and idempotency keys off the heap. */
@NullMarked
package io.dsfm.ratis.disk;

import org.jspecify.annotations.NullMarked;
