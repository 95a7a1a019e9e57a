/**
 * Shadows: the next version of the application runs behind the committed log and is compared with the current one. A
 * shadow produces no results, nothing waits for it, and the instances are unaware of it.
 */
@NullMarked
package io.dsfm.ratis.node.upgrade.shadow;

import org.jspecify.annotations.NullMarked;
