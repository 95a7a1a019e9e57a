/** A node's metrics, and the HTTP endpoints for metrics and health. They only read other components. */
@NullMarked
package io.dsfm.ratis.node.monitoring;

import org.jspecify.annotations.NullMarked;
