/**
 * Stores the idempotency keys of a replica, and the first result of each. Start with {@link KeyTable}.
 */
@NullMarked
package io.dsfm.ratis.core.base.key;

import org.jspecify.annotations.NullMarked;
