/**
 * Exports metrics in the Prometheus format. The exported names are stable, because users' alerts and dashboards depend
 * on them. This package reads metric registries and knows nothing of nodes.
 */
@NullMarked
package io.dsfm.ratis.support.metrics;

import org.jspecify.annotations.NullMarked;
