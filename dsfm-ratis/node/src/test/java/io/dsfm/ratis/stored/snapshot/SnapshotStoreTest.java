package io.dsfm.ratis.stored.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotStoreTest {

    /** Ratis would otherwise vote as if the log ended at the older snapshot. */
    @Test
    void aSnapshotThatIsInstalledDuringASearchStaysTheLatest(@TempDir Path data) throws Exception {
        SnapshotStore store =
                new SnapshotStore(RaftDirectory.of(data, "group"), new SnapshotFile.Identity("group", "sum", 1));
        store.open();
        EntryId installed = new EntryId(2, 280);
        FutureTask<SnapshotName> search = new FutureTask<>(store::findNewest);
        Thread searching = new Thread(search);

        synchronized (store) {
            searching.start();
            while (!search.isDone() && !waitsForThisThread(searching)) {
                Thread.onSpinWait();
            }
            store.assumeInstalled(installed);
        }

        assertThat(search.get()).isNull();
        assertThat(store.latestEntry()).isEqualTo(installed);
    }

    @SuppressWarnings("deprecation") // Java 17 has no threadId()
    private static boolean waitsForThisThread(Thread thread) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
        return info != null && info.getLockOwnerId() == Thread.currentThread().getId();
    }
}
