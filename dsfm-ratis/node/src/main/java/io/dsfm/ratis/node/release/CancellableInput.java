package io.dsfm.ratis.node.release;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BooleanSupplier;

/** A snapshot's content, which fails at the next read once the restore is cancelled. */
final class CancellableInput extends FilterInputStream {

    private final BooleanSupplier isCancelled;

    CancellableInput(InputStream in, BooleanSupplier isCancelled) {
        super(in);
        this.isCancelled = isCancelled;
    }

    @Override
    public int read() throws IOException {
        requireNotCancelled();
        return in.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        requireNotCancelled();
        return in.read(bytes, offset, length);
    }

    private void requireNotCancelled() throws IOException {
        if (isCancelled.getAsBoolean()) {
            throw new IOException("the restore was cancelled");
        }
    }
}
