/** The API port, which serves a group over gRPC and JSON. */
@NullMarked
package io.dsfm.ratis.api;

import org.jspecify.annotations.NullMarked;
