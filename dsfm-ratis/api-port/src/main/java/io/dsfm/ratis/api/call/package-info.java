/**
 * A unary call, independent of its protocol: its options, its admission and its answer. gRPC and JSON share these
 * types, so both apply the same rights, limits and guarantees. Nothing here knows about sockets or the group client.
 */
@NullMarked
package io.dsfm.ratis.api.call;

import org.jspecify.annotations.NullMarked;
