/**
 * Counts the instances of all voters after one has contradicted a result or a state. Start with {@link DisputeJudge}. A
 * count can uphold a result or halt the group, but only an operator can revoke a result.
 */
@NullMarked
package io.dsfm.ratis.core.fault.dispute;

import org.jspecify.annotations.NullMarked;
