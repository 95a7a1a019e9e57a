/**
 * How the leader turns inputs into log entries. {@code InputPath} batches client inputs; {@code TimerTrigger},
 * {@code LeaderInputs} and {@code VersionBarrier} add the leader's own inputs. This package appends through
 * {@code raft}, and learns from {@code node.release} which entries' results have been released.
 */
@NullMarked
package io.dsfm.ratis.node.request.input;

import org.jspecify.annotations.NullMarked;
