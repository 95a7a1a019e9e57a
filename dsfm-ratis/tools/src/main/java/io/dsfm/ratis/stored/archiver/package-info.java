/**
 * The daemon behind {@code dsfm archive}, which copies a running group's log, snapshots and jars to an archive. Start with
 * {@code Archiver}. It reaches the nodes as a client does, and knows nothing of the command line. The layout that it
 * writes is in {@code stored.archive}, and the node's side is {@code ArchiveSource}.
 */
@NullMarked
package io.dsfm.ratis.stored.archiver;

import org.jspecify.annotations.NullMarked;
