package io.dsfm.service.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.LedgerProto;
import io.dsfm.service.testkit.OrderDesk;
import io.dsfm.service.testkit.OrderDesk.Order;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceCodecTest {

    private static StreamResult result(Message... events) {
        return new StreamResult(
                1,
                1,
                1,
                1,
                1,
                1,
                new byte[0],
                Stream.of(events)
                        .map(event -> new Envelope(event.getDescriptorForType().getFullName(), event.toByteArray()))
                        .map(event -> new StreamResult.Event(Envelope.eventType(event.name()), event.encode()))
                        .toList(),
                new byte[0]);
    }

    @Test
    void decodesNestedAndImportedEventsAsGeneratedClassesAndSkipsUnknownOnes() {
        ServiceCodec codec = ServiceCodec.of(OrderDesk.class, "Desk");
        Order.Note note = Order.Note.newBuilder().setText("x").build();
        StreamResult result = result(note, Account.getDefaultInstance(), Empty.getDefaultInstance());

        assertThat(codec.events(result)).hasExactlyElementsOfTypes(Order.Note.class, Empty.class);
        assertThat(codec.events(result, Order.Note.class)).containsExactly(note);
        assertThat(codec.events(result, Account.class)).hasSize(1);
        assertThat(ServiceCodec.eventType(Order.Note.class))
                .isEqualTo(result.events().get(0).type());
    }

    @Test
    void decodesTheResponseToACallFromAnotherGroupButNotToItsDuplicate() {
        ServiceCodec codec = ServiceCodec.of(LedgerProto.class);
        Account account = Account.newBuilder().setCents(5).build();
        EncodedOutcome outcome = EncodedOutcome.ok(account.toByteArray());
        Receipt executed = new Receipt(Receipt.Kind.DONE, 1, 1, outcome, "", "GetAccount", 9);
        Receipt duplicate = new Receipt(Receipt.Kind.DONE, 1, 1, outcome, "duplicate", "GetAccount", 0);

        assertThat(codec.reply(Reply.ok("$Call", executed.encode()).encode(), Account.class))
                .isEqualTo(account);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> codec.reply(Reply.ok("$Call", duplicate.encode()).encode(), Account.class))
                .withMessageContaining("executed no rpc");
    }

    @Test
    void namesWhatDoesNotMatchTheService() {
        ServiceCodec codec = ServiceCodec.of(LedgerProto.class);
        Account account = Account.getDefaultInstance();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServiceCodec.of(OrderDesk.class))
                .withMessageContaining("[Desk, Switch]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServiceCodec.of(Account.class))
                .withMessageContaining("outer class");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode("Shut", account))
                .withMessageContaining("[Open, ");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode("Open", account))
                .withMessageContaining("fixture.OpenRequest");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.reply(Reply.ok("Open", new byte[0]).encode(), Account.class))
                .withMessageContaining("fixture.OpenReply");
        assertThatIllegalArgumentException().isThrownBy(() -> codec.reply(new byte[9], Account.class));
    }
}
