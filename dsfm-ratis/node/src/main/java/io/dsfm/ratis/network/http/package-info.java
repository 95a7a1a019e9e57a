/**
 * A node's HTTP port for browsers, health checks and monitoring: read-only, bounded, and on a dedicated thread. The
 * caller supplies the routes; this package knows nothing of nodes.
 */
@NullMarked
package io.dsfm.ratis.network.http;

import org.jspecify.annotations.NullMarked;
