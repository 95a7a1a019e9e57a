/**
 * Executes the log on one instance, with client sessions, timers, versions, snapshots and rollback. Start with
 * {@link Replica}. A replica knows nothing of other instances or nodes.
 */
@NullMarked
package io.dsfm.ratis.core.base.replica;

import org.jspecify.annotations.NullMarked;
