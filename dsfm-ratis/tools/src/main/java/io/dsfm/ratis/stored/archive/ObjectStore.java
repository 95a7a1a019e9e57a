package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.config.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Where an archive is stored. Keys are relative paths. Its {@code toString} is its location.
 *
 * <p>Threading: any thread.
 *
 * <p>Failure: {@link FileSystemException} if a retry is unlikely to help, as for a missing object or denied access.
 */
public interface ObjectStore {

    /** Returns the first keys in a folder and its subfolders that sort after a key. Empty only if there are none. */
    List<String> list(String folder, String after) throws IOException;

    /**
     * Opens an object after its first {@code offset} bytes, or throws {@link NoSuchFileException}. If the transfer breaks, the
     * stream throws rather than ending early.
     */
    InputStream get(String key, long offset) throws IOException;

    /**
     * Creates or replaces an object, atomically and durably. Nothing changes if reading the content fails.
     *
     * @param expectedBytes the size, to within a few percent
     */
    void put(String key, InputStream content, long expectedBytes) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String key) throws IOException;

    /** Opens {@code s3://} locations. An optional artifact provides it through {@link java.util.ServiceLoader}. */
    interface Provider {
        ObjectStore open(String bucket, String prefix) throws ConfigException;
    }
}
