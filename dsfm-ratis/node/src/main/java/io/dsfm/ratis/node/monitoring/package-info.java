/**
 * A node's status, metrics, liveness and readiness, and the HTTP endpoints for them. They only read other components.
 */
@NullMarked
package io.dsfm.ratis.node.monitoring;

import org.jspecify.annotations.NullMarked;
