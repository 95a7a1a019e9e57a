/**
 * Binds the methods to grpc-java, and adds what only gRPC offers: the result stream, health watches and reflection.
 */
@NullMarked
package io.dsfm.ratis.api.grpc;

import org.jspecify.annotations.NullMarked;
