/**
 * The interface between a node and its optional API port. The port is an artifact of its own, so the node does not depend
 * on gRPC. Internal: both sides must be of the same version.
 */
@NullMarked
package io.dsfm.ratis.network.api;

import org.jspecify.annotations.NullMarked;
