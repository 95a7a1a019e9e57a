/**
 * Calls between groups. The leader's {@code Courier} reads its service's outbox, submits each call to the other group, and
 * submits the reply to its own. {@code Courier} and {@code Delivery} decide, without threads or I/O; {@code CourierAgent} and
 * {@link io.dsfm.ratis.node.calls.GroupLinks} act.
 *
 * <p>The service library enforces order and exactly-once execution, so nothing here needs to be stored. A courier must only
 * never submit what is not committed.
 *
 * <p>{@link io.dsfm.ratis.node.calls.ShardOpener} uses the same links to found and open a shard.
 */
@NullMarked
package io.dsfm.ratis.node.calls;

import org.jspecify.annotations.NullMarked;
