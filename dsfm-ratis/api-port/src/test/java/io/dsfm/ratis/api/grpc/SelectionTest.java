package io.dsfm.ratis.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.v1.Position;
import io.dsfm.ratis.api.v1.Result;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.service.wire.Envelope;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SelectionTest {

    private static Selection of(SubscribeRequest.Builder request) throws Refusal {
        return Selection.of(request.build(), Caller.ANYBODY, null);
    }

    private static SubscribeRequest.Builder request() {
        return SubscribeRequest.newBuilder();
    }

    private static StreamResult withEvent(int type, byte[] payload) {
        return new StreamResult(
                1, 1, 0, 7, 1, 0, new byte[0], List.of(new StreamResult.Event(type, payload)), new byte[0]);
    }

    @Test
    void aStreamStartsWhereItsRequestSays() throws Refusal {
        assertThat(of(request()).from()).isEqualTo(StreamOptions.NEXT);
        assertThat(of(request().setFromOldest(true)).from()).isEqualTo(StreamOptions.OLDEST);
        assertThat(of(request().setFromSequence(5)).from()).isEqualTo(5);
        assertThat(of(request().setAfter(Position.getDefaultInstance())).from()).isEqualTo(1);
    }

    @Test
    void anInvalidFieldIsNamed() {
        assertThatThrownBy(() -> of(request().setFromSequence(0))).hasMessageContaining("from_sequence=0");
        assertThatThrownBy(() -> of(request().setFromSequence(-1))).hasMessageContaining("=18446744073709551615");
        assertThatThrownBy(() -> of(request().setAfter(Position.newBuilder().setSequence(Long.MAX_VALUE))))
                .hasMessageContaining("after.sequence");
        assertThatThrownBy(() -> of(request().setAfter(Position.newBuilder().setGroupId("ledger"))))
                .hasMessageContaining("after.group_id");
        assertThatThrownBy(() -> of(request().addEventTypes(65_536))).hasMessageContaining("event_types=65536");
        assertThatThrownBy(() -> of(request().addEventNames("a.B"))).hasMessageContaining("use event_types");
        assertThatThrownBy(() -> of(request()
                        .addAllEventTypes(IntStream.range(0, 1_025).boxed().toList())))
                .hasMessageContaining("filter too large");
    }

    @Test
    void aNameDoesNotSelectAnotherMessageOfTheSameType() {
        int type = Envelope.eventType("a.B");
        String twin = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "a.C" + i)
                .filter(name -> Envelope.eventType(name) == type)
                .findFirst()
                .orElseThrow();
        Selection selection = new Selection(1, "", null, Set.of(), Set.of(), Set.of("a.B"), null);

        Result wanted = selection.convert(withEvent(type, new Envelope("a.B", new byte[0]).encode()), true);

        assertThat(wanted.getEvents(0).getMessage().getTypeUrl()).isEqualTo("type.googleapis.com/a.B");
        assertThat(selection.convert(withEvent(type, new Envelope(twin, new byte[0]).encode()), true))
                .isNull();
    }

    @Test
    void anEventThatNoServiceEmittedStaysBytes() throws Refusal {
        Result result = of(request()).convert(withEvent(1, new byte[] {-1}), true);

        assertThat(result.getEvents(0).hasMessage()).isFalse();
        assertThat(result.getEvents(0).getPayload().toByteArray()).containsExactly(-1);
    }
}
