/**
 * Internal: the interfaces through which a node reaches the tables of a service, and {@code dsfm check} the test kits.
 * Applications must not use them.
 *
 * <p>They are in this artifact because a jar brings its own dsfm-service, and shares only the API with the node. Older
 * nodes do not have this package, so the runtime of dsfm-service may load it only from
 * {@link MachineInternals#internalCapability}, or for a feature that needs a newer node. Stored jars
 * implement these interfaces for as long as their log is kept, so a new method needs a default.
 */
package io.dsfm.statemachine.internal;
