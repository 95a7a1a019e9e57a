/** Who a caller is and which methods it may call, for both the client port and the API port. It knows neither port. */
@NullMarked
package io.dsfm.ratis.access;

import org.jspecify.annotations.NullMarked;
