package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BootstrapMembersTest {

    @TempDir
    private Path directory;

    @Test
    void aNodeStartsAlthoughRatisStoredOtherMembersAtItsFirstStart() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain").start()) {
            String node = group.awaitLeader();
            group.stop(node);
            Path configuration;
            try (Stream<Path> files = Files.walk(directory.resolve(node))) {
                configuration = files.filter(path -> path.endsWith("raft-meta.conf"))
                        .findFirst()
                        .orElseThrow();
            }
            Files.delete(configuration);
            RaftPeer other = RaftPeer.newBuilder()
                    .setId("other")
                    .setAddress("127.0.0.1:1")
                    .build();
            Files.write(
                    configuration.resolveSibling("raft-meta.bootstrap"),
                    RaftConfigurationProto.newBuilder()
                            .addPeers(other.getRaftPeerProto())
                            .build()
                            .toByteArray());

            group.start(node);

            assertThat(group.awaitLeader()).isEqualTo(node);
            try (GroupClient client = group.client()) {
                client.submit(input("after")).get(30, TimeUnit.SECONDS);
            }
        }
    }
}
