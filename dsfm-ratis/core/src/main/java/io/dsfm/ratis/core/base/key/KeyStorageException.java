package io.dsfm.ratis.core.base.key;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The stored idempotency keys are damaged, or cannot be read or written. Their replica must be rebuilt. */
public final class KeyStorageException extends UncheckedIOException {

    private static final long serialVersionUID = 1;

    public KeyStorageException(String message, IOException cause) {
        super(message, cause);
    }

    KeyStorageException(String message) {
        this(message, new IOException(message));
    }
}
