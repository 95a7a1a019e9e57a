/**
 * Order entry for FIX gateways, which version 5 adds around the order books. It keeps whatever a trader is told: its
 * ClOrdIDs, the state of its orders, and its reports until it has confirmed them. A gateway thus has no state to lose.
 *
 * <p>{@link io.dsfm.sample.matching.orderentry.OrderEntryMachine} wraps a variant. The other public types are the messages
 * between a gateway and the group. {@code sample-matching-engine/docs/specification.md} describes the rules.
 */
@NullMarked
package io.dsfm.sample.matching.orderentry;

import org.jspecify.annotations.NullMarked;
