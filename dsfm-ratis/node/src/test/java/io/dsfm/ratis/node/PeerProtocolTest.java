package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.memory.HeapUsage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code peer.proto} agrees with its page and with the code. */
final class PeerProtocolTest {
    private static final Path PAGE = Path.of("../../docs/reference/peer-protocol.md");
    private static final UnknownFieldSet LATER_KIND = UnknownFieldSet.newBuilder()
            .addField(
                    999,
                    UnknownFieldSet.Field.newBuilder()
                            .addLengthDelimited(ByteString.EMPTY)
                            .build())
            .build();

    /** It has no protocols, so a message that reaches one fails the test. */
    private final PeerDispatcher dispatcher = new PeerDispatcher(null, null, null, null, null, null);

    @Test
    void thePageListsEveryMessageType() throws IOException {
        assertThat(rows("Message types"))
                .isEqualTo(Stream.of(PeerMessage.values())
                        .map(type -> type.code() + " " + type)
                        .toList());
    }

    @Test
    void enumsThatAreConvertedByNameHaveTheSameNames() throws ClassNotFoundException {
        Class<?> phase = Class.forName("io.dsfm.ratis.node.snapshot.SnapshotTurns$Phase");
        assertNames(Peer.JoinReply.Status.getDescriptor(), JoinStatus.values());
        assertNames(Peer.SnapshotReport.Phase.getDescriptor(), (Enum<?>[]) phase.getEnumConstants());
        assertNames(Peer.Call.Kind.getDescriptor(), SkipKind.values());
        assertNames(Peer.CallReport.Standing.getDescriptor(), CallAnswer.Standing.values());
        assertNames(Peer.CallReport.Trace.getDescriptor(), CallAnswer.Trace.values());
        assertNames(Peer.DisputePoll.Hold.getDescriptor(), Hold.Kind.values());
        assertNames(Peer.StateReport.Vote.Kind.getDescriptor(), StateVote.Kind.values());
        assertNames(Peer.HeapUsage.Pressure.getDescriptor(), HeapUsage.Pressure.values());
    }

    @Test
    void anUnknownRequestIsUnsupported() {
        PeerNetwork network = (PeerNetwork) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PeerNetwork.class},
                (self, method, args) -> dispatcher.onRequest("n1", (byte[]) args[2]));

        var reply = PeerRequests.ask(network, "n2", Peer.Request.newBuilder().setUnknownFields(LATER_KIND));

        assertThatThrownBy(reply::join).matches(PeerException::isUnsupported);
    }

    @Test
    void anUnknownNoticeIsIgnored() {
        dispatcher.onNotice("n1", LATER_KIND.toByteArray());
    }

    @Test
    void aMalformedRequestFails() {
        var reply = dispatcher.onRequest("n1", new byte[] {1});

        assertThatThrownBy(reply::join)
                .hasMessageContaining("malformed")
                .matches(failure -> !PeerException.isUnsupported(failure));
    }

    /** The first two cells of each numbered row in a section. */
    private static List<String> rows(String heading) throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.matches("\\| \\d.*"))
                .map(line -> String.join(" ", List.of(line.split("[|` ]+", -1)).subList(1, 3)))
                .toList();
    }

    private static void assertNames(EnumDescriptor declared, Enum<?>[] values) {
        assertThat(declared.getValues())
                .map(EnumValueDescriptor::getName)
                .hasSameElementsAs(Stream.of(values).map(Enum::name).toList());
    }
}
