/**
 * Retention for the result stream: the newest results in memory and more on disk, in files that contain only
 * results. It knows nothing of the network, Raft or subscribers.
 */
@NullMarked
package io.dsfm.ratis.stored.results;

import org.jspecify.annotations.NullMarked;
