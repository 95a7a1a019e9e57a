/**
 * Out-of-process instances: the protocol, its two transports (pipes and shared memory), and both of its ends. {@code
 * RemoteMachine} is the node's proxy for the state machine, and kills a host that stops responding. {@code HostMain} is
 * the host program, which knows nothing of the log, sessions or other nodes.
 */
@NullMarked
package io.dsfm.ratis.application.host;

import org.jspecify.annotations.NullMarked;
