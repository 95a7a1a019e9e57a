/**
 * Runs a service class as a state machine: binds its handlers, executes each input as a transaction, and provides the
 * digest, rollback, snapshots and upgrades. Knows the storage engines only by their interface. Not a public API.
 */
@NullMarked
package io.dsfm.service.runtime;

import org.jspecify.annotations.NullMarked;
