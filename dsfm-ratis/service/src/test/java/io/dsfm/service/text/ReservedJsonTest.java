package io.dsfm.service.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Code;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.Branches;
import io.dsfm.service.fixture.BranchesProto.Account;
import io.dsfm.service.fixture.BranchesProto.CreditRequest;
import io.dsfm.service.fixture.BranchesProto.NoteRequest;
import io.dsfm.service.wire.CallMessages;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ReservedJsonTest {

    private static final Item CREDIT = new Item(
            9,
            7,
            "Credit",
            CreditRequest.newBuilder().setTo(42).setCents(5).build().toByteArray());
    private static final EncodedOutcome ACCOUNT =
            EncodedOutcome.ok(Account.newBuilder().setId(42).build().toByteArray());

    private final TextFormat format = Services.variant(Branches.class, "heap").textFormat();

    @Test
    void showsACallWithItsRequestAndItsResultWithTheOutcome() {
        ByteBuffer call = input("$Call", new Call("a", "b", 1, 2, CREDIT, 0, "").encode());
        ByteBuffer result = result("$Call", receipt(ACCOUNT, "duplicate").encode());

        assertThat(compact(format.formatInput(call)))
                .isEqualTo("$Call{'from':'a','number':7,'method':'Credit','request':{'to':42,'from':0,'cents':5}}");
        assertThat(format.inputFields(call)).containsEntry("request", Map.of("to", 42L, "from", 0L, "cents", 5L));
        assertThat(format.formatInputType(call))
                .isEqualTo(format.formatReplyType(result))
                .isEqualTo("$Call");
        assertThat(compact(format.formatReply(result)))
                .isEqualTo("{'method':'Credit','response':{'id':42,'cents':0},'detail':'duplicate'}");
        assertThat(format.replyFields(result)).containsEntry("method", "Credit");
    }

    @Test
    void showsAReplyWithTheRequestAndTheRejection() {
        assertThat(reply(CREDIT, EncodedOutcome.rejected(Code.NOT_FOUND, "gone\n")))
                .isEqualTo("$Reply{'peer':'b','number':7,'method':'Credit','request':{'to':42,'from':0,'cents':5},"
                        + "'rejected':{'code':'NOT_FOUND','message':'gone\\n'}}");
    }

    @Test
    void decodesTheMessagesOfAnotherServiceIfTheSchemaHasIt() {
        byte[] note = NoteRequest.newBuilder().setText("hi").build().toByteArray();

        assertThat(reply(new Item(9, 7, "Note", note), EncodedOutcome.ok(note)))
                .endsWith("'request':{'text':'hi'},'response':{'text':'hi'}}");
        assertThat(reply(new Item(9, 7, "Other", note), EncodedOutcome.ok(new byte[0])))
                .endsWith("'request':{'@unknown':'0a026869'},'response':{}}");
    }

    @Test
    void formatsAnyBytesUnderAReservedName() {
        SplittableRandom random = new SplittableRandom(1);
        byte[] valid = new CallReply("b", 1, CREDIT, receipt(ACCOUNT, "")).encode();
        for (String name : List.of("$Call", "$Reply", "$Found", "$Open", "$Continue", "$Resolve", "$Other")) {
            for (int i = 0; i < 200; i++) {
                byte[] body = valid.clone();
                body[random.nextInt(body.length)] = (byte) random.nextInt();
                assertThat(format.formatInput(input(name, body)))
                        .startsWith(name + " ")
                        .doesNotContain("\n");
                assertThat(format.formatReply(result(name, body))).isNotEmpty().doesNotContain("\n");
            }
        }
    }

    @Test
    void tellsTheFingerprintOfSentCallsFromATimer() {
        assertThat(List.of(0L, -1L, 12345L)).allMatch(hash -> format.standsForSentCalls(CallMessages.timerIdOf(hash)));
        assertThat(List.of(0L, -1L, 1L, Long.MAX_VALUE)).noneMatch(format::standsForSentCalls);
    }

    private String reply(Item item, EncodedOutcome outcome) {
        return compact(format.formatInput(input("$Reply", new CallReply("b", 1, item, receipt(outcome, "")).encode())));
    }

    private static Receipt receipt(EncodedOutcome outcome, String detail) {
        return new Receipt(Receipt.Kind.DONE, 2, 7, outcome, detail, "Credit", 0);
    }

    private static ByteBuffer input(String name, byte[] body) {
        return ByteBuffer.wrap(new Envelope(name, body).encode());
    }

    private static ByteBuffer result(String name, byte[] response) {
        return ByteBuffer.wrap(Reply.ok(name, response).encode());
    }

    private static String compact(String text) {
        return text.replace(" ", "").replace('"', '\'');
    }
}
