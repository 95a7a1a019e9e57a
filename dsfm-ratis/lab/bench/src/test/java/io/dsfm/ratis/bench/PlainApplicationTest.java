package io.dsfm.ratis.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.Result;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class PlainApplicationTest {

    private static final long CLIENT_ID = 7;
    private static final byte[] INPUT = {1, 2, 3};

    private final PlainApplication application = new PlainApplication(new EchoMachine());

    @Test
    void executesTheInputWithoutItsClientIdAndTimestamp() {
        ByteBuffer request = ByteBuffer.allocate(Long.BYTES + INPUT.length);
        request.putLong(CLIENT_ID).put(INPUT).flip();
        ByteString entry = application.toEntry(ByteString.copyFrom(request));

        Result result = apply(5, entry.asReadOnlyByteBuffer());

        assertThat(result.reply()).isEqualTo(INPUT);
        assertThat(result.index()).isEqualTo(5);
        assertThat(result.sequence()).isEqualTo(1);
    }

    @Test
    void timestampsDoNotGoBackWhenTheNextLeadersClockIsBehind() {
        apply(1, entryAt(2_000));

        Result result = apply(3, entryAt(1_000));

        assertThat(result.timestampNanos()).isEqualTo(2_000);
        assertThat(result.sequence()).isEqualTo(2);
    }

    private static ByteBuffer entryAt(long timestampNanos) {
        ByteBuffer entry = ByteBuffer.allocate(2 * Long.BYTES + INPUT.length);
        return entry.putLong(timestampNanos).putLong(CLIENT_ID).put(INPUT).flip();
    }

    private Result apply(long index, ByteBuffer entry) {
        return PlainResult.decode(0, ByteBuffer.wrap(application.apply(index, entry)));
    }
}
