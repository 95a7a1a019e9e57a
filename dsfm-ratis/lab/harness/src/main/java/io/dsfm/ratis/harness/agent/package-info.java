/**
 * A Java agent that records a node's fsyncs, so that the harness can drop unsynced data, and that makes the node's disk
 * full, slow or failing on request.
 *
 * <p>It redirects the calls that open, write and fsync files in Ratis and DSFM classes. It runs in the node's process
 * and may depend only on the JDK and ASM.
 */
@NullMarked
package io.dsfm.ratis.harness.agent;

import org.jspecify.annotations.NullMarked;
