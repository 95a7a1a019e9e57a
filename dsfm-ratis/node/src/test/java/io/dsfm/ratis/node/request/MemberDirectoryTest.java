package io.dsfm.ratis.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.proto.Member;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which addresses clients are told, and where tunnels may lead. */
final class MemberDirectoryTest {

    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(node -> Member.newBuilder()
                    .setNode(node)
                    .setClientAddress(node + ":8000")
                    .build())
            .toList();

    @Test
    void aMembersOwnExternalAddressOutranksTheFile() {
        assertThat(directory(true).all()).extracting(Member::getExternalAddress).containsExactly("file:1", "own:2", "");
    }

    @Test
    void tunnelsLeadOnlyToMembersAndOnlyIfAllowed() {
        assertThat(directory(true).tunnelTarget("n3:8000")).hasToString("n3:8000");
        assertThat(directory(true).tunnelTarget("moved:8000")).hasToString("moved:8000");
        assertThatThrownBy(() -> directory(true).tunnelTarget("n3:7000")).hasMessageContaining("knows no member");
        assertThatThrownBy(() -> directory(false).tunnelTarget("n3:8000")).hasMessageContaining("listen.tunnels");
    }

    private static MemberDirectory directory(boolean tunnels) {
        return new MemberDirectory(
                new Network(
                        null,
                        null,
                        null,
                        tunnels,
                        Map.of("n1", HostPort.parse("file:1"), "n2", HostPort.parse("file:2"))),
                () -> MEMBERS,
                node -> node.equals("n2") ? new ClientAddresses("moved:8000", "own:2") : ClientAddresses.UNKNOWN);
    }
}
