package io.dsfm.ratis.node;

import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.node.upgrade.VersionChange;

/**
 * The application's versions on this node.
 *
 * @param builds the versions that the node can execute
 * @param archive the versions that it has executed
 * @param change knows the active version, and activates the next
 */
record NodeVersions(InstalledBuilds builds, VersionArchive archive, VersionChange change) {

    int active() {
        return change.version();
    }
}
