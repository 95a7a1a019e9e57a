/**
 * Runs a node inside another program; start with {@link io.dsfm.ratis.embedded.EmbeddedNode}. Nothing here changes
 * process-wide state or exits the JVM.
 */
@NullMarked
package io.dsfm.ratis.embedded;

import org.jspecify.annotations.NullMarked;
