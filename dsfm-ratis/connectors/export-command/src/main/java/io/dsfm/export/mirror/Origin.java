package io.dsfm.export.mirror;

import io.dsfm.ratis.proto.Calls.Description;

/**
 * What a group is, in terms that a restore does not change.
 *
 * @param shard empty unless the group is a shard
 * @param deployment the id with which the first shard was founded
 */
record Origin(String shard, String deployment) {

    static final Origin UNSHARDED = new Origin("", "unsharded");

    /** In a position that version 1.0 wrote, and before the first copy. */
    static final Origin UNKNOWN = new Origin("", "");

    static Origin of(Description description) {
        return description.getGroupIdsCount() == 0
                ? UNSHARDED
                : new Origin(description.getFounded().getName(), description.getGroupIds(0));
    }

    @Override
    public String toString() {
        return shard.isEmpty() ? "a group that is no shard" : "shard " + shard + " of deployment " + deployment;
    }
}
