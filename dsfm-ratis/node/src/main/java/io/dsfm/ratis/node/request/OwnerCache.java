package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.Owner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
            owner = digest(name);
            known.put(name, owner);
        }
        return owner;
    }

    private static Owner digest(String name) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            ByteBuffer first = ByteBuffer.wrap(digest);
            return new Owner(first.getLong(), first.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
