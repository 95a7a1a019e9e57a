package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.dsfm.ratis.wire.WireProtocol;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubmitFrameTest {

    private static final List<String> CALLERS = List.of("", "alice", "Zoë 東京 😀", "x".repeat(200));

    private final SubmitFrame frame = new SubmitFrame(5);

    @Test
    void writesEveryFieldOfTheProtocolAsTheGeneratedClassesDo() {
        Set<FieldDescriptor> written = new HashSet<>();
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            long clientId = Frames.number(random);
            SubmitFrame reused = new SubmitFrame(clientId);
            for (int round = 0; round < 2; round++) {
                SubmitBatch expected = fill(reused, clientId, random);

                assertThat(Frames.encode(reused))
                        .as("seed %d", seed)
                        .isEqualTo(ClientFrame.newBuilder()
                                .setSubmit(expected)
                                .build()
                                .toByteArray());
                written.addAll(expected.getAllFields().keySet());
                expected.getRequestsList()
                        .forEach(submit -> written.addAll(submit.getAllFields().keySet()));
            }
        }

        assertThat(written)
                .as("a new field must be added to SubmitFrame and to this test")
                .containsAll(Frames.fieldsOf(SubmitBatch.getDescriptor(), Submit.getDescriptor()));
    }

    @Test
    void takesAnOversizedRequestOnlyAlone() {
        Request large = new Request(new byte[100_000], Release.GROUP, 0);
        Request small = new Request(new byte[1], Release.GROUP, 0);

        assertThat(frame.tryAdd(large)).isTrue();
        assertThat(frame.tryAdd(small)).isFalse();
        assertThat(Frames.parse(frame).getRequests(0).getInput().size()).isEqualTo(100_000);

        frame.reset(1, 0);
        assertThat(frame.tryAdd(small)).isTrue();
        assertThat(frame.tryAdd(large)).isFalse();
        assertThat(Frames.parse(frame).getRequestsCount()).isEqualTo(1);
    }

    @Test
    void limitsTheRequestsAndTheBytesOfABatch() {
        assertThat(fullBatch(0).getRequestsCount()).isEqualTo(1_024);
        assertThat(fullBatch(1_000).getSerializedSize()).isBetween(63 << 10, 64 << 10);
        assertThat(frame.sizeBytes()).isLessThan(WireProtocol.clientFrameBytes(1));
    }

    private SubmitBatch fullBatch(int inputBytes) {
        frame.reset(1, 0);
        for (int i = 0; i < 2_000; i++) {
            frame.tryAdd(new Request(new byte[inputBytes], Release.GROUP, 0));
        }
        return Frames.parse(frame);
    }

    /** Fills the frame with random requests, and returns the equivalent message. */
    private static SubmitBatch fill(SubmitFrame frame, long clientId, Random random) {
        long sessionId = Frames.number(random);
        long acknowledged = Frames.number(random);
        frame.reset(sessionId, acknowledged);
        SubmitBatch.Builder batch = SubmitBatch.newBuilder();
        for (int left = random.nextInt(5); left >= 0; left--) {
            Request request = request(random);
            request.mayBeInLog = random.nextBoolean();
            assertThat(frame.tryAdd(request)).isTrue();
            Submit.Builder submit = batch.addRequestsBuilder()
                    .setClientId(clientId)
                    .setSessionId(sessionId)
                    .setRequestNumber(request.requestNumber)
                    .setAcknowledgedThrough(acknowledged)
                    .setRelease(request.release.level())
                    .setSkip(request.hasFailed());
            if (!request.hasFailed()) {
                submit.setInput(ByteString.copyFrom(request.input))
                        .setIdempotencyKey(request.key)
                        .setKeyOwner(request.caller)
                        .setResent(request.mayBeInLog)
                        .setTimed(request.timings != null)
                        .setVoucher(request.voucher);
            }
        }
        return batch.build();
    }

    private static Request request(Random random) {
        SubmitOptions options = new SubmitOptions(
                List.of(Release.values()).get(random.nextInt(Release.values().length)),
                null,
                random.nextBoolean() ? null : "k".repeat(1 + random.nextInt(255)),
                CALLERS.get(random.nextInt(CALLERS.size())),
                CALLERS.get(random.nextInt(CALLERS.size())));
        Request request = new Request(Frames.bytes(random), options, 0);
        request.requestNumber = Frames.number(random);
        request.timings = random.nextBoolean() ? timing -> {} : null;
        if (random.nextInt(4) == 0) {
            request.fail(new RefusedException("abandoned"));
        }
        return request;
    }
}
