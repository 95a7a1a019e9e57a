package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.node.ReplayedGroup.Recorder;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.Replay;
import io.dsfm.ratis.stored.replay.ReplayEnd;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.replay.VersionReplay;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A log in which a group has changed its version is run again by both, and backups of it are restored. */
@Tag("slow")
@Timeout(180)
final class VersionedDataTest extends VersionedGroup {

    private static final StateMachineProvider FIRST = LedgerMachine.provider("plain");

    private ReplayEnd replay(StateMachineProvider provider, List<StateMachineProvider> others) throws Exception {
        try (StoredData stored = StoredData.open(directory.resolve("n1"))) {
            Recorder recorder = new Recorder(new ArrayList<>(), new ArrayList<>());
            return new Replay(stored, List.of(provider), others, ReplayedGroup.FROM_FIRST, 1 << 20, recorder).run();
        }
    }

    /** What the next version would have done with the inputs of the first one. */
    private VersionComparison compare(StateMachineProvider next) throws Exception {
        try (StoredData stored = StoredData.open(directory.resolve("n1"))) {
            Recorder recorder = new Recorder(new ArrayList<>(), new ArrayList<>());
            ComparedVersions sides = new ComparedVersions(FIRST, "plain", next, "next");
            return VersionReplay.run(stored, sides, ReplayedGroup.FROM_FIRST, 1 << 20, recorder::onNote)
                    .report();
        }
    }

    private static Restored restore(byte[] backup, NodeConfig config, StateMachineProvider... releases)
            throws Exception {
        List<StateMachineProvider> others = List.of(releases).subList(1, releases.length);
        return new Restore(config, "test.yaml", releases[0], others, RestorePoint.END)
                .run(new ByteArrayInputStream(backup), Path.of("test.backup"));
    }

    /** The same backup without what tells the version at the log's beginning. */
    private static byte[] withoutMarks(byte[] backup) throws IOException {
        BackupReader reader = new BackupReader(new ByteArrayInputStream(backup));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, reader.header());
        for (BackupEntry entry = reader.next(); entry != null; entry = reader.next()) {
            InputBatch batch = InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs());
            List<Input> inputs = batch.inputs().stream()
                    .filter(input -> !(input instanceof Input.Running))
                    .toList();
            ByteBuffer left = ByteBuffer.allocate(entry.inputs().length);
            InputBatchCodec.writeHeader(left, batch.timestampNanos(), inputs.size());
            for (Input input : inputs) {
                boolean hasBytes = input instanceof Input.Submit;
                int offset = hasBytes ? ((Input.Submit) input).offset() : 0;
                int length = hasBytes ? ((Input.Submit) input).length() : 0;
                InputBatchCodec.write(left, input);
                left.put(batch.bytes(), offset, length);
            }
            writer.entry(new BackupEntry(entry.term(), entry.index(), Arrays.copyOf(left.array(), left.position())));
        }
        writer.end();
        return out.toByteArray();
    }

    @Test
    void eachPartIsExecutedByItsVersion() throws Exception {
        byte[] backup;
        long digest;
        try (TestGroup group = group(1, "").start();
                GroupClient client = group.client()) {
            pay(client, 50);
            activate(group, 2);
            pay(client, 50);
            digest = group.digestsAt(100).get(0);
            try (NodeClient node =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                long index = group.answeredIndex();
                backup = BackedUpGroup.receive(node, node.backup(index, true).get(30, TimeUnit.SECONDS));
            }
        }
        Path jar = directory.resolve("ledger-2.jar");
        StateMachineProvider next = Variants.find("ledger", "plain", jar.toString());

        assertThat(replay(FIRST, List.of(next)).last().digest()).isEqualTo(digest);
        assertThat(replay(next, List.of(FIRST)).last().digest()).isEqualTo(digest);
        assertThatThrownBy(() -> replay(FIRST, List.of()))
                .isInstanceOf(ReplayException.class)
                .hasMessageContaining("version");
        VersionComparison compared = compare(next);
        assertThat(compared.getCompared()).as("up to the change").isEqualTo(50);
        assertThat(compared.getIntended() + compared.getUnintended()).isEqualTo(50);
        assertThat(DirectoryCheck.of(directory.resolve("n1")).damage()).isEmpty();

        try (TestGroup again = group(directory.resolve("old"), 1, jar).named("again")) {
            assertThat(restore(withoutMarks(backup), again.config("n1"), next, FIRST)
                            .digest())
                    .as("of a log that DSFM 0.1 has begun")
                    .isEqualTo(digest);
        }

        try (TestGroup again = group(directory.resolve("again"), 1, jar).named("again")) {
            NodeConfig config = again.config("n1");
            assertThatThrownBy(() -> restore(backup, config, FIRST))
                    .isInstanceOf(RestoreException.class)
                    .hasMessageContaining("part of the backup needs version 2");
            assertThatThrownBy(() -> restore(backup, config, next))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("accepted: that of the backup: 'ledger', version 1");
            assertThat(restore(backup, config, next, FIRST).digest()).isEqualTo(digest);

            again.start();

            assertThat(again.digestsAt(100)).containsExactly(digest);
            try (GroupClient client = again.client(900)) {
                assertThat(pay(client, 1)).allMatch(VersionedGroup::hasFee);
            }
        }
    }
}
