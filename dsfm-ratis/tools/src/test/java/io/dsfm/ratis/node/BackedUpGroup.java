package io.dsfm.ratis.node;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A group of three nodes of which backups are taken, and one of another name that is made of them. */
abstract class BackedUpGroup extends ReplayedGroup {

    static final Path FILE = Path.of("test.backup");

    TestGroup again;

    @BeforeEach
    void prepareAnother() {
        again = new TestGroup(directory.resolve("again"), "plain", "other", "plain").named("again");
    }

    @AfterEach
    void closeAnother() {
        again.close();
    }

    /** A backup of a running node, with all that the group has answered. */
    byte[] backUp(String node) throws Exception {
        return backUp(node, false);
    }

    byte[] backUp(String node, boolean fromOldest) throws Exception {
        long throughIndex = group.answeredIndex();
        try (NodeClient client = connect(node)) {
            return receive(client, client.backup(throughIndex, fromOldest).get(30, TimeUnit.SECONDS));
        }
    }

    NodeClient connect(String node) {
        return NodeClient.connect(group.config(node).self().clientAddress(), "test", TestGroup.TIMEOUT);
    }

    /** A whole backup of which the first piece has come. */
    static byte[] receive(NodeClient client, BackupPiece first) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BackupPiece piece = first;
        piece.getData().writeTo(bytes);
        while (!piece.getLast()) {
            piece = client.backup(piece).get(30, TimeUnit.SECONDS);
            piece.getData().writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    Restored restore(byte[] backup, String node) throws Exception {
        return restore(backup, again.config(node), RestorePoint.END);
    }

    static Restored restore(byte[] backup, NodeConfig config, RestorePoint until) throws Exception {
        return new Restore(
                        config, "test.yaml", providers(config.variants().get(0)).get(0), List.of(), until)
                .run(new ByteArrayInputStream(backup), FILE);
    }
}
