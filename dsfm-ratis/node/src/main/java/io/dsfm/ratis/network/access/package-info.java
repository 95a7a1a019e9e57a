/** Who a caller is, which methods it may call, what the status shows it, and what it has read. It serves all ports, and knows none. */
@NullMarked
package io.dsfm.ratis.network.access;

import org.jspecify.annotations.NullMarked;
