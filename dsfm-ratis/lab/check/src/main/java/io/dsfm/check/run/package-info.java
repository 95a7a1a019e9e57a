/**
 * Runs the nodes, their clients and the faults, and records what happens. It must not judge any reply.
 *
 * <p>The nodes are unchanged {@code dsfm node} processes, apart from the agent that records their fsyncs. Partitions happen in
 * TCP relays inside this process, so they need no privileges.
 */
@NullMarked
package io.dsfm.check.run;

import org.jspecify.annotations.NullMarked;
