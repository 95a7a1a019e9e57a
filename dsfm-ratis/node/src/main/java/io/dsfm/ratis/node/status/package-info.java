/** A node's status for {@code dsfm status} and the live page. It only reads other components. */
@NullMarked
package io.dsfm.ratis.node.status;

import org.jspecify.annotations.NullMarked;
