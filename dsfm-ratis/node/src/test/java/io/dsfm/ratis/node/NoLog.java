package io.dsfm.ratis.node;

import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import java.util.concurrent.CompletableFuture;

/** For a fixture that has snapshots, but no log to compact. */
public final class NoLog implements Retention.Log {

    @Override
    public CompletableFuture<?> purge(long index, long retainedAfter) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void putBack(RetainedFiles retained) {}
}
