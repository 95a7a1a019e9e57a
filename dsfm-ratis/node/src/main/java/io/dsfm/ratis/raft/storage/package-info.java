/**
 * The layout of Ratis's files, and the repairs that they need after a crash. Nothing here needs a running server.
 */
@NullMarked
package io.dsfm.ratis.raft.storage;

import org.jspecify.annotations.NullMarked;
