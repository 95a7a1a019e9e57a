package io.dsfm.service.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read access to the rows of a {@link Store}. */
public interface View extends AutoCloseable {

    /** Returns a row's value, or null. */
    byte @Nullable [] get(String table, byte[] key);

    /**
     * Returns the first rows of a range, as key, value, key, value. It may return fewer than {@code rowsMax} to bound
     * memory use, so only an empty list means that the range is empty.
     *
     * @param from the lower bound, inclusive
     * @param end the upper bound, exclusive; null for none
     */
    List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax);

    /** Frees the resources. A second call does nothing. */
    @Override
    void close();
}
