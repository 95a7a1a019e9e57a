/**
 * The Raft log that a node gives Ratis in place of Ratis's own. The files keep Ratis's format and names, so either log
 * opens what the other has written. Nothing here knows what an entry contains, or repairs a damaged file.
 */
@NullMarked
package io.dsfm.ratis.raft.log;

import org.jspecify.annotations.NullMarked;
