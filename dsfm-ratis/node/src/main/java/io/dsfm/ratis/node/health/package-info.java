/** Liveness and readiness, and the periodic repairs of a node whose instances are unhealthy. */
@NullMarked
package io.dsfm.ratis.node.health;

import org.jspecify.annotations.NullMarked;
