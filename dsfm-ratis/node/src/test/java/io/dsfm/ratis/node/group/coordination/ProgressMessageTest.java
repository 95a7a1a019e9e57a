package io.dsfm.ratis.node.group.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.JoinRule;
import io.dsfm.ratis.core.JoinStatus;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.Header;
import io.dsfm.ratis.node.group.membership.MembershipVersion;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ProgressMessageTest {

    private static final EntryId LAST = new EntryId(2, 3);
    private static final Header HEADER = new Header(1, new Watermark(4, 5, 6), true);
    private static final MembershipVersion VERSION = new MembershipVersion(10, 11, 12);
    private static final JoinRule.Reply REPLY = new JoinRule.Reply(JoinStatus.JOINING, 8, 9, true, 1, LAST, false);

    /** The bytes come from the encoder of an earlier build. Do not regenerate them. */
    static Stream<Arguments> messages() {
        return Stream.of(
                arguments(
                        new ProgressMessage.Executed(LAST, 1, HEADER.watermark(), true),
                        "01000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000001"),
                arguments(
                        new ProgressMessage.LeaderReport(7, LAST, HEADER),
                        "02000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.Designated(7, LAST, HEADER),
                        "05000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.LogPoll(7, LAST, HEADER),
                        "03000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.LogReport(7, LAST, HEADER, null),
                        "04000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.LogReport(7, LAST, HEADER, VERSION),
                        "04000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701000000000000000a000000000000000b000000000000"
                                + "000c"),
                arguments(
                        new ProgressMessage.LogPoll(7, EntryId.NONE, HEADER),
                        "03000000000000000100000000000000000000000000000000000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.LogPoll(0, EntryId.NONE, HEADER),
                        "03000000000000000100000000000000000000000000000000000000000000000400000000000000"
                                + "050000000000000006000000000000000001"),
                arguments(
                        new ProgressMessage.Removed(7, LAST, HEADER),
                        "07000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.StalenessRequest(7, HEADER),
                        "08000000000000000100000000000000000000000000000000000000000000000400000000000000"
                                + "050000000000000006000000000000000701"),
                arguments(
                        new ProgressMessage.StalenessReply(7, 1, 3, 8),
                        "09000000000000000100000000000000010000000000000003000000000000000000000000000000"
                                + "000000000000000008000000000000000700"),
                arguments(
                        new ProgressMessage.JoinPoll(8, 7, 1, LAST, true, true),
                        "03000000000000000100000000000000020000000000000003000000000000000100000000000000"
                                + "000000000000000008400000000000000701"),
                arguments(
                        new ProgressMessage.JoinPoll(8, 7, 1, LAST, true, false),
                        "03000000000000000100000000000000020000000000000003000000000000000000000000000000"
                                + "000000000000000008400000000000000701"),
                arguments(
                        new ProgressMessage.LegacyJoinReply(7, LAST, HEADER, true),
                        "02000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006400000000000000701"),
                arguments(
                        new ProgressMessage.LegacyJoinReply(7, LAST, HEADER, false),
                        "04000000000000000100000000000000020000000000000003000000000000000400000000000000"
                                + "050000000000000006400000000000000701"),
                arguments(
                        new ProgressMessage.JoinReply(7, REPLY, null),
                        "06400000000000000702000000000000000800000000000000090100000000000000010000000000"
                                + "000002000000000000000300"),
                arguments(
                        new ProgressMessage.JoinReply(7, REPLY, VERSION),
                        "06400000000000000702000000000000000800000000000000090100000000000000010000000000"
                                + "000002000000000000000300000000000000000a000000000000000b000000000000000c"),
                arguments(
                        new ProgressMessage.FoundersReply(7, REPLY, new TreeSet<>(Set.of(8L, 13L))),
                        "37064000000000000007020000000000000008000000000000000901000000000000000100000000"
                                + "000000020000000000000003000000000000000008000000000000000d"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void keepsTheBytesOfEarlierBuilds(ProgressMessage message, String hex) {
        assertThat(HexFormat.of().formatHex(message.encode())).isEqualTo(hex);
        assertThat(ProgressMessage.decode(HexFormat.of().parseHex(hex))).isEqualTo(message);
    }

    @Test
    void rejectsMalformedMessages() {
        byte[] joinIdInWrongMessage = new ProgressMessage.Removed(ProgressMessage.JOIN_BIT, LAST, HEADER).encode();
        byte[] unknownCode = new byte[ProgressMessage.SHARED_BYTES];
        for (byte[] body : new byte[][] {{}, {1}, {6}, {55}, unknownCode, joinIdInWrongMessage}) {
            assertThatIllegalArgumentException().isThrownBy(() -> ProgressMessage.decode(body));
        }
    }
}
