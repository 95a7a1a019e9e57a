package io.dsfm.ratis.raft.server;

import static org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class LogDataTest {

    private final byte[] bytes = new byte[1_000];

    LogDataTest() {
        new Random(1).nextBytes(bytes);
    }

    @Test
    void sharesAnArrayThatHoldsExactlyTheEntry() {
        assertThat(of(unsafeWrap(bytes))).isSameAs(bytes);
    }

    @Test
    void copiesAnEntryThatIsPartOfAnArray() {
        assertThat(of(unsafeWrap(bytes, 0, 999))).isEqualTo(Arrays.copyOf(bytes, 999));
        assertThat(of(unsafeWrap(bytes, 1, 999))).isEqualTo(Arrays.copyOfRange(bytes, 1, 1_000));
    }

    @Test
    void copiesAnEntryInPieces() {
        ByteString rotated = unsafeWrap(bytes, 500, 500).concat(unsafeWrap(bytes, 0, 500));

        assertThat(of(rotated)).isEqualTo(rotated.toByteArray());
    }

    @Test
    void copiesAnEntryOutsideTheHeap() {
        ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();

        assertThat(of(unsafeWrap(direct))).isEqualTo(bytes);
    }

    private static byte[] of(ByteString data) {
        return LogData.of(
                StateMachineLogEntryProto.newBuilder().setLogData(data).build());
    }
}
