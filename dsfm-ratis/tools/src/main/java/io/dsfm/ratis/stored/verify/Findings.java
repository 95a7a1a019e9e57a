package io.dsfm.ratis.stored.verify;

import java.util.List;

/**
 * The result of verifying stored data.
 *
 * @param subject a description of what was verified
 * @param parts a description of each part and its extent
 * @param damage the damaged or missing files; empty if everything is intact
 */
public record Findings(String subject, List<String> parts, List<Finding> damage) {

    public Findings {
        parts = List.copyOf(parts);
        damage = List.copyOf(damage);
    }

    public boolean isIntact() {
        return damage.isEmpty();
    }
}
