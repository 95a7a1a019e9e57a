/**
 * Stops a call that runs into a limit of this JVM: time, memory or stack. A stopped call has no output, so nothing here has
 * to be deterministic. This package knows nothing about tables or transactions.
 */
@NullMarked
package io.dsfm.service.guard;

import org.jspecify.annotations.NullMarked;
