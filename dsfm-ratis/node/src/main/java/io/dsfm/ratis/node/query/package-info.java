/**
 * Answers queries from the instances' state, starting at {@link io.dsfm.ratis.node.query.QueryRunner}. An answer is held back
 * until the state that it reflects is releasable. This package knows the release pipeline only as a
 * {@link io.dsfm.ratis.node.query.ReleaseCycle}.
 */
@NullMarked
package io.dsfm.ratis.node.query;

import org.jspecify.annotations.NullMarked;
