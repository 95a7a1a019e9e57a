package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Sha256;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the digests under which the log records client names.
 *
 * <p>Threading: any thread.
 */
final class OwnerCache {

    /** The cache is cleared when it reaches this size. */
    private static final int KEPT_MAX = 10_000;

    private final Map<String, Owner> known = new ConcurrentHashMap<>();

    /** The owner for a client name; {@link Owner#NONE} if the name is empty. */
    Owner of(String name) {
        if (name.isEmpty()) {
            return Owner.NONE;
        }
        Owner owner = known.get(name);
        if (owner == null) {
            if (known.size() >= KEPT_MAX) {
                known.clear();
            }
            ByteBuffer hash = Sha256.of(name);
            owner = new Owner(hash.getLong(), hash.getLong());
            known.put(name, owner);
        }
        return owner;
    }
}
