package io.dsfm.ratis.core.base.machine;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reports each read, so that a long restore can show progress or be cancelled. */
public final class WatchedInput extends FilterInputStream {

    private final Watcher watcher;

    public interface Watcher {
        /** Throws to abort the read. */
        void onRead(int bytes) throws IOException;
    }

    public WatchedInput(InputStream in, Watcher watcher) {
        super(in);
        this.watcher = watcher;
    }

    @Override
    public int read() throws IOException {
        watcher.onRead(1);
        return in.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        watcher.onRead(Math.max(0, count));
        return count;
    }
}
