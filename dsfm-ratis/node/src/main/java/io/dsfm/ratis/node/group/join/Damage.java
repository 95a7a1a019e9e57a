package io.dsfm.ratis.node.group.join;

import java.io.IOException;

/**
 * Damage that a starting node can repair only by rejoining its group.
 *
 * @param found describes the damage
 * @param removal sets the damaged files aside
 */
public record Damage(String found, Removal removal) {

    public interface Removal {
        void run() throws IOException;
    }
}
