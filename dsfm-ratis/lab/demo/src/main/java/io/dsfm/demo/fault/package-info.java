/** Injects the demo's faults into the leader and a client, times each failover, and waits for recovery. */
@NullMarked
package io.dsfm.demo.fault;

import org.jspecify.annotations.NullMarked;
