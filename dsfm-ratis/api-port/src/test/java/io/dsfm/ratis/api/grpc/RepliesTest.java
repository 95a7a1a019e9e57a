package io.dsfm.ratis.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RepliesTest {

    @Test
    void theLongestRejectionInAsciiIsKept() {
        assertThat(Replies.status(Code.ABORTED, "x".repeat(4_096)).getDescription())
                .hasSize(4_096);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "%", "~", "\n", "é", "語", "😀"})
    void anyMessageLeavesRoomForTheOutcomeInTheTrailers(String unit) {
        Metadata trailers = new Metadata();
        trailers.put(
                InternalStatus.MESSAGE_KEY,
                Replies.status(Code.ABORTED, unit.repeat(9_000)).getDescription());

        assertThat(InternalMetadata.serialize(trailers)[1].length).isBetween(6_900, 7_100);
    }
}
