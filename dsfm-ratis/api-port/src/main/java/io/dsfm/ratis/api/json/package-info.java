/**
 * The JSON API: the unary calls of the Connect protocol. It turns an HTTP request into a call, and the call's answer
 * into an HTTP response. Nothing here knows about sockets or HTTP versions.
 */
@NullMarked
package io.dsfm.ratis.api.json;

import org.jspecify.annotations.NullMarked;
