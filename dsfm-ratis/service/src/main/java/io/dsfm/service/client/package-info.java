/**
 * Calls a service with typed messages. It needs {@code dsfm-client} and the classes that {@code protoc} generates, but not
 * the service's class. Only byte arrays pass to {@code dsfm-client}, so that jar's shaded Protobuf does not matter.
 */
@NullMarked
package io.dsfm.service.client;

import org.jspecify.annotations.NullMarked;
