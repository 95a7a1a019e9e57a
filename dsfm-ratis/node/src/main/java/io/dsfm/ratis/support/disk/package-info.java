/** File trees and disk faults. Keeps slow file system work off the request path, and idempotency keys off the heap. */
@NullMarked
package io.dsfm.ratis.support.disk;

import org.jspecify.annotations.NullMarked;
