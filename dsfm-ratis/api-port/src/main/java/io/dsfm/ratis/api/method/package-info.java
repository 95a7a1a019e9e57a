/**
 * The unary methods of the port: the application's, those of {@code dsfm.v1}, and the health check. Nothing here depends
 * on the protocol that carried a call.
 */
@NullMarked
package io.dsfm.ratis.api.method;

import org.jspecify.annotations.NullMarked;
