/**
 * Upgrades of a running group's application: the installed builds, the dry run, the activation and the version history.
 * Start with {@code VersionChange}. {@code VersionedReplicas} switches an instance to another build, which sees only a
 * {@code ReplicaStore}.
 */
@NullMarked
package io.dsfm.ratis.node.upgrade;

import org.jspecify.annotations.NullMarked;
