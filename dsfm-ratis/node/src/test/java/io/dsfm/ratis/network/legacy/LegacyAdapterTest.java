package io.dsfm.ratis.network.legacy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.proto.Peer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

final class LegacyAdapterTest {
    private static final HexFormat HEX = HexFormat.of();

    @ParameterizedTest
    @CsvFileSource(resources = "notices.txt", delimiter = '|')
    void noticesKeepTheirBytes(String text, String hex) throws IOException {
        Peer.Notice notice = TextFormat.parse(text, Peer.Notice.class);
        byte[] legacy = HEX.parseHex(hex);

        assertThat(Peer.Notice.parseFrom(LegacyAdapter.readNotice(legacy))).isEqualTo(notice);
        assertThat(LegacyAdapter.writeNotice(notice.toByteArray()))
                .isEqualTo(notice.hasLegacyJoinReply() ? null : legacy);
        assertThatThrownBy(() -> LegacyAdapter.readNotice(Arrays.copyOf(legacy, legacy.length - 1)))
                .hasMessageContaining("malformed");
    }

    @ParameterizedTest
    @CsvFileSource(resources = "requests.txt", delimiter = '|')
    void requestsAndRepliesKeepTheirBytes(String requestText, String requestHex, String replyText, String replyHex)
            throws IOException {
        Peer.Request request = TextFormat.parse(requestText, Peer.Request.class);
        byte[] reply = TextFormat.parse(replyText, Peer.Reply.class).toByteArray();
        byte[] legacyRequest = HEX.parseHex(requestHex);
        byte[] legacyReply = HEX.parseHex(replyHex);

        var answered = LegacyAdapter.answer(ByteBuffer.wrap(legacyRequest), expect(request.toByteArray(), reply));
        assertThat(answered.join()).isEqualTo(legacyReply);
        if (!request.hasCallPoll()) { // this version only answers that question
            assertThat(LegacyAdapter.ask(request.toByteArray(), expect(legacyRequest, legacyReply))
                            .join())
                    .isEqualTo(reply);
        }
    }

    @Test
    void aLaterNoticeIsNotSent() throws IOException {
        byte[] notice = TextFormat.parse("computed {}", Peer.Notice.class).toByteArray();

        assertThat(LegacyAdapter.writeNotice(notice)).isNull();
    }

    @Test
    void aLaterRequestIsUnsupportedOnlyIfTheNodeAnswers() throws IOException {
        byte[] unsupported = PeerRequests.UNSUPPORTED.toByteArray();

        assertThat(askLater("node=n2, not a request: PROGRESS").join()).isEqualTo(unsupported);
        assertThat(askLater("node=n2, not a question: PROGRESS").join()).isEqualTo(unsupported);
        assertThat(askLater("request timed out: message=PROGRESS")).isCompletedExceptionally();
    }

    @ParameterizedTest
    @CsvSource({
        "'', not a request: PROGRESS",
        "63, not a request: PROGRESS",
        "0100, malformed",
        "03007fffffff, malformed"
    })
    void rejectsUnknownAndMalformedRequests(String hex, String reason) {
        var reply = LegacyAdapter.answer(
                ByteBuffer.wrap(HEX.parseHex(hex)), expect(new byte[0], PeerRequests.UNSUPPORTED.toByteArray()));

        assertThatThrownBy(reply::join).hasMessageContaining(reason);
    }

    private static CompletableFuture<byte[]> askLater(String failure) throws IOException {
        return LegacyAdapter.ask(
                TextFormat.parse("call_poll {}", Peer.Request.class).toByteArray(), sent -> {
                    assertThat(sent).isEmpty();
                    return CompletableFuture.failedFuture(new PeerException(failure));
                });
    }

    private static Function<byte[], CompletableFuture<byte[]>> expect(byte[] request, byte[] reply) {
        return received -> {
            assertThat(received).isEqualTo(request);
            return completedFuture(reply);
        };
    }
}
