package io.dsfm.ratis.core.base.key;

/**
 * Where one replica keeps its idempotency keys. It never affects the replicated state, and is durable
 * only as far as {@link KeyFiles} make it.
 *
 * <p>Threading: the replica's thread stores chunks. Any thread may read or free a chunk, and close the storage.
 */
public interface KeyStorage {

    KeyStorage HEAP = bytes -> (offset, target, at, length) -> System.arraycopy(bytes, offset, target, at, length);

    /** Immutable stored bytes. */
    interface Chunk {
        /** Copies bytes into {@code target}, or throws {@link KeyStorageException}. */
        void read(int offset, byte[] target, int at, int length);

        /** Gives up the chunk, which is not read afterwards. */
        default void free() {}

        /** Overwrites the first bytes in any file. They are not used afterwards. */
        default void erase(int length) {}
    }

    /** Stores an array of {@link #chunkBytes}, which never changes afterwards. */
    Chunk store(byte[] bytes);

    /** The size of every chunk: small enough for the garbage collector to treat it as an ordinary object. */
    default int chunkBytes() {
        return 256 << 10;
    }

    /** Returns a seed for the hash index. Callers who cannot guess it cannot choose keys that collide there. */
    default long newSeed() {
        return 0;
    }

    /** Overwrites the freed chunks in any file. */
    default void eraseFreed() {}

    /** Deletes the name of any file. The chunks stay readable, but can no longer be shared. Any thread may call this. */
    default void unlink() {}

    /** Frees all chunks. Idempotent. */
    default void close() {}
}
