/**
 * The faults that both the consistency tests and {@code dsfm check} inject: partitions, crashes, pauses and the loss of
 * unsynced data. It must not know how nodes are started or connected.
 */
@NullMarked
package io.dsfm.ratis.harness.fault;

import org.jspecify.annotations.NullMarked;
