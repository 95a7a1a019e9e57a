/** Who a caller is, which methods it may call, and what the status shows it. It serves all ports, and knows none. */
@NullMarked
package io.dsfm.ratis.network.access;

import org.jspecify.annotations.NullMarked;
