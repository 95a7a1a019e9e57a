package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.node.TestGroup;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class EvidenceStoreTest {

    @Test
    void aRecordOfTheSameLogIsReusedUnlessItIsIncomplete(@TempDir Path directory) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            client.submit(new byte[1]).get();
            EvidenceStore store = new EvidenceStore(group.snapshotStore("n1"));
            Path record = store.create(2, 2, 1, new WriteControl(false));
            Path state = Files.createFile(record.resolve("instance-0.snapshot"));

            assertThat(store.create(2, 2, 1, new WriteControl(false))).isEqualTo(record);
            assertThat(state).exists();

            Files.delete(record.resolve(DataIdentity.FILE));
            assertThat(store.create(2, 2, 1, new WriteControl(false)).resolve(DataIdentity.FILE))
                    .exists();
        }
    }
}
