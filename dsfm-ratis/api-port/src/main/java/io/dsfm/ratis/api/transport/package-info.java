/**
 * The API port's socket: TLS, HTTP/1.1 and HTTP/2, and the limits on connections and on requests that are still
 * arriving. Complete requests go to grpc-java or to the JSON API. Nothing here knows what a method does.
 */
@NullMarked
package io.dsfm.ratis.api.transport;

import org.jspecify.annotations.NullMarked;
