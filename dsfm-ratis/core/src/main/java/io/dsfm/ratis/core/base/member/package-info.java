/**
 * Membership: how a node without data joins, when the voters may change, and how far a member lags.
 */
@NullMarked
package io.dsfm.ratis.core.base.member;

import org.jspecify.annotations.NullMarked;
