/**
 * Executes a stored history offline. {@link io.dsfm.ratis.stored.replay.ReplayEngine} has the only loop, and the rest
 * listens to it:
 *
 * <ul>
 *   <li>{@link io.dsfm.ratis.stored.replay.GroupReplay} rebuilds the group's state, for restores and for questions about
 *       the past;
 *   <li>{@link io.dsfm.ratis.stored.replay.Replay} and {@link io.dsfm.ratis.stored.replay.VersionReplay} check and compare
 *       builds, for {@code dsfm replay}.
 * </ul>
 */
@NullMarked
package io.dsfm.ratis.stored.replay;

import org.jspecify.annotations.NullMarked;
