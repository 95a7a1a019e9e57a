/** How a node returns to service after a fault, and why it waits meanwhile. Start with {@code RecoveryPlanner}. */
@NullMarked
package io.dsfm.ratis.core.fault.recovery;

import org.jspecify.annotations.NullMarked;
