/**
 * Upgrades of the application: the installed builds, the dry run, the activation and the version history. Start with
 * {@code VersionChange}.
 */
@NullMarked
package io.dsfm.ratis.node.upgrade;

import org.jspecify.annotations.NullMarked;
