package io.dsfm.ratis.node.group.join;

import io.dsfm.ratis.core.base.log.EntryId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Damage that a starting node can repair only by rejoining its group.
 *
 * @param found describes the damage
 * @param logEnd the last entry that the node can have acknowledged, if that is known and only the log is damaged
 * @param removal sets the damaged files aside
 */
public record Damage(String found, @Nullable EntryId logEnd, Removal removal) {

    public interface Removal {
        void run() throws IOException;
    }
}
