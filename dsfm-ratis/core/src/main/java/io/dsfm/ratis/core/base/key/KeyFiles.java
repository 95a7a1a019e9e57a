package io.dsfm.ratis.core.base.key;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * The files of a {@code LocalSnapshot} that hold the bulk of its idempotency keys. What they already share with the
 * replica, or with the previous local snapshot, is not written again.
 *
 * <p>Threading: one thread.
 */
public interface KeyFiles {

    /** Makes chunks durable where they are, and writes what {@link #readChunks} needs to find and verify them. */
    void writeChunks(KeyStorage storage, List<KeyStorage.Chunk> chunks, DataOutputStream out) throws IOException;

    /** Verifies the chunks, and makes them part of a storage that has had none. */
    List<KeyStorage.Chunk> readChunks(KeyStorage storage, DataInputStream in) throws IOException;

    /** Stores a part of the keys' index, unless there is one of that name. Parts with equal names are interchangeable. */
    void writePart(String name, PartWriter content) throws IOException;

    /** Verifies a part, and then reads it. */
    void readPart(String name, PartReader content) throws IOException;

    /** Writes the bytes of a part. */
    interface PartWriter {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /** Reads the bytes of a part. */
    interface PartReader {
        void readFrom(DataInputStream in) throws IOException;
    }
}
