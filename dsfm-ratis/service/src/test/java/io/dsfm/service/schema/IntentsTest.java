package io.dsfm.service.schema;

import static io.dsfm.statemachine.VersionDifference.Intent.INTENDED;
import static io.dsfm.statemachine.VersionDifference.Intent.INTENDED_AND_CONTAINED;
import static io.dsfm.statemachine.VersionDifference.Intent.UNINTENDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.service.wire.SentCall;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which differences two schemas explain, in an upgrade and in a downgrade. */
final class IntentsTest {

    private static final Schema ONE = Sketch.of(
            "message R: int64 a 1, R child 3, repeated R all 4",
            "message T",
            "rpc Put R R",
            "query Get R R",
            "timer T");
    private static final Schema TWO = Sketch.of(
            "message R: int64 a 1, int64 added 2, R child 3, repeated R all 4",
            "message T",
            "message New",
            "rpc Put R R",
            "rpc Added R R",
            "query Get R R",
            "query Count R R",
            "timer T",
            "timer New");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a new field                    | 0801         | 08011005         | INTENDED_AND_CONTAINED
            a stale value passed through   | 08011004     | 08011005         | INTENDED_AND_CONTAINED
            in elements                    | 22002200     | 220210052200     | INTENDED_AND_CONTAINED
            in a message made for it       | ''           | 1a021005         | INTENDED_AND_CONTAINED
            an old field too               | 0801         | 08021005         | UNINTENDED
            an old field in an element     | 22020801     | 220408021005     | UNINTENDED
            another element                | 2200         | 220022021005     | UNINTENDED
            an empty message               | ''           | 1a00             | UNINTENDED
            a field that neither declares  | 2801         | 2802             | UNINTENDED
            not a message                  | 0801         | 08               | UNINTENDED
            """)
    void repliesAndEventsMayDifferInFieldsOfOneVersion(String what, String one, String two, Intent intent) {
        assertThat(intent("Put", replied(one), replied(two))).as(what).isEqualTo(intent);
        assertThat(intent("Put", replied("", "R " + one), replied("", "R " + two)))
                .as(what)
                .isEqualTo(intent);
    }

    @Test
    void onlyEventsOfANewTypeMayBeAdded() {
        assertThat(intent("Put", replied("", "R "), replied("", "New ", "R "))).isEqualTo(INTENDED_AND_CONTAINED);
        assertThat(intent("Put", replied("", "R "), replied("", "R ", "R "))).isEqualTo(UNINTENDED);
        assertThat(intent("Put", replied("", "R ", "T "), replied("", "T ", "R ")))
                .isEqualTo(UNINTENDED);
    }

    @Test
    void noSchemaExplainsAnotherAudience() {
        Given plain = replied("", "R ");
        Event event = plain.events().get(0);
        Given published = new Given(
                plain.reply(), List.of(new Event(event.type(), event.bytes(), Audience.EVERYBODY)), List.of());
        assertThat(intent("Put", plain, published)).isEqualTo(UNINTENDED);
    }

    @Test
    void rejectionsMustAgreeUnlessAVersionLacksTheMethod() {
        Given unknown = rejected("", Code.UNIMPLEMENTED, "accepted: Put");

        assertThat(intent("Added", unknown, replied("0801"))).isEqualTo(INTENDED);
        assertThat(intent("Typo", unknown, rejected("", Code.UNIMPLEMENTED, "accepted: Put, Added")))
                .isEqualTo(INTENDED_AND_CONTAINED);
        assertThat(intent("Put", replied(""), rejected("Put", Code.INTERNAL, "")))
                .isEqualTo(UNINTENDED);
        assertThat(intent("Put", rejected("Put", Code.ABORTED, "a"), rejected("Put", Code.ABORTED, "b")))
                .isEqualTo(UNINTENDED);
    }

    @Test
    void aCallFromAnotherGroupIsComparedLikeAClients() {
        EncodedOutcome unknown = EncodedOutcome.rejected(Code.UNIMPLEMENTED, "no such method");

        assertThat(intentOfCall("Put", ok("0801"), ok("08011005"))).isEqualTo(INTENDED_AND_CONTAINED);
        assertThat(intentOfCall("Put", ok("0801"), ok("0802"))).isEqualTo(UNINTENDED);
        assertThat(intentOfCall("Put", ok(""), EncodedOutcome.rejected(Code.ABORTED, "")))
                .isEqualTo(UNINTENDED);
        assertThat(intentOfCall("Added", unknown, ok("0801"))).isEqualTo(INTENDED);
    }

    @Test
    void aReplyHandlerThatFailsInOneVersionIsUnintended() {
        Given handled = receipt("$Reply", new Receipt(Receipt.Kind.DONE, 1, 1, ""));
        Given failed = receipt("$Reply", new Receipt(Receipt.Kind.DONE, 1, 1, Receipt.UNRESOLVED));

        assertThat(intent("$Reply", handled, failed)).isEqualTo(UNINTENDED);
    }

    @Test
    void aQueryThatIsSubmittedAsAnInputIsComparedToo() {
        assertThat(intent("Get", answered("Get", "0801"), answered("Get", "0802")))
                .isEqualTo(UNINTENDED);
        assertThat(intent("Get", answered("Get", "0801"), answered("Get", "08011005")))
                .isEqualTo(INTENDED_AND_CONTAINED);
    }

    @Test
    void aQueryThatOnlyOneVersionHasChangesNoState() {
        assertThat(intent("Count", rejected("Count", Code.UNIMPLEMENTED, "no such method"), answered("Count", "0801")))
                .isEqualTo(INTENDED_AND_CONTAINED);
    }

    @Test
    void onlyAVersionWithItsOwnTimerTypeMayScheduleMore() {
        Given once = scheduled(new TimerChange(1, true, 50));
        Given twice = scheduled(new TimerChange(1, true, 70), new TimerChange(2, true, 50));

        assertThat(intent("Put", once, twice)).isEqualTo(INTENDED);
        assertThat(intent("Put", twice, once)).isEqualTo(UNINTENDED);
        assertThat(intent("Put", once, scheduled(new TimerChange(1, true, 51)))).isEqualTo(UNINTENDED);
        assertThat(Intents.of(difference("Put", once, twice), TWO, TWO)).isEqualTo(UNINTENDED);
    }

    @Test
    void aDowngradeDoesNotHandleTheNewTimers() {
        Given handled = new Given(new byte[0], replied("", "R 0801").events(), List.of());
        Given nothing = new Given(new byte[0], List.of(), List.of());
        VersionDifference difference = new VersionDifference(2, true, 7, new byte[0], handled, nothing);

        assertThat(Intents.of(difference, TWO, ONE)).isEqualTo(INTENDED);
        assertThat(Intents.of(difference, ONE, TWO)).isEqualTo(UNINTENDED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a new field        | b Put 0801            | b Put 08011005         | INTENDED_AND_CONTAINED
            in an element      | b Put 2200            | b Put 22021005         | INTENDED_AND_CONTAINED
            an old field too   | b Put 0801            | b Put 08021005         | UNINTENDED
            a first call       | ''                    | b Put 0801             | UNINTENDED
            a second call      | b Put 0801            | b Put 0801,b Put 0801  | UNINTENDED
            another group      | b Put 0801            | c Put 0801             | UNINTENDED
            another method     | b Put 0801            | b Added 0801           | UNINTENDED
            another order      | b Put 0801,b Put 0802 | b Put 0802,b Put 0801  | UNINTENDED
            """)
    void sentCallsMayDifferOnlyInFieldsOfOneVersion(String what, String one, String two, Intent intent) {
        Given earlier = sent(one);
        Given undescribed = new Given(earlier.reply(), earlier.events(), earlier.timers());

        assertThat(intent("Put", earlier, sent(two))).as(what).isEqualTo(intent);
        assertThat(intent("Put", undescribed, sent(two))).as(what).isEqualTo(intent);
    }

    @Test
    void aRemovedTimerTypeDoesNotExplainAMissingCall() {
        VersionDifference difference = new VersionDifference(2, true, 7, new byte[0], sent("b Put 0801"), sent(""));

        assertThat(Intents.of(difference, TWO, ONE)).isEqualTo(UNINTENDED);
    }

    /** Each call is a group, a method and hexadecimal bytes. */
    private static Given sent(String text) {
        if (text.isEmpty()) {
            return replied("");
        }
        List<SentCall> calls = Stream.of(text.split(",", -1))
                .map(call -> call.split(" ", -1))
                .map(parts ->
                        new SentCall(parts[0], parts[1], "R", HexFormat.of().parseHex(parts[2])))
                .toList();
        TimerChange fingerprint = new TimerChange(SentCall.fingerprint(calls), false, 0);
        return new Given(replied("").reply(), List.of(), List.of(fingerprint), SentCall.describe(calls));
    }

    private static Intent intent(String method, Given one, Given two) {
        Intent upgrade = Intents.of(difference(method, one, two), ONE, TWO);
        assertThat(Intents.of(difference(method, two, one), TWO, ONE))
                .as("the downgrade")
                .isEqualTo(upgrade);
        return upgrade;
    }

    private static Intent intentOfCall(String method, EncodedOutcome one, EncodedOutcome two) {
        Call call = new Call("a", "b", 1, 1, new Item(1, 1, method, new byte[0]), 0, "");
        List<Given> outputs = Stream.of(one, two)
                .map(outcome -> receipt("$Call", new Receipt(Receipt.Kind.DONE, 1, 1, outcome, "", method, 1)))
                .toList();
        byte[] input = new Envelope("$Call", call.encode()).encode();
        return Intents.of(new VersionDifference(1, false, 0, input, outputs.get(0), outputs.get(1)), ONE, TWO);
    }

    private static EncodedOutcome ok(String response) {
        return EncodedOutcome.ok(HexFormat.of().parseHex(response));
    }

    private static Given receipt(String name, Receipt receipt) {
        return new Given(Reply.ok(name, receipt.encode()).encode(), List.of(), List.of());
    }

    private static VersionDifference difference(String method, Given earlier, Given later) {
        return new VersionDifference(1, false, 0, new Envelope(method, new byte[0]).encode(), earlier, later);
    }

    /** Each event is a name and hexadecimal bytes. */
    private static Given replied(String response, String... events) {
        return new Given(
                Reply.ok("Put", HexFormat.of().parseHex(response)).encode(),
                Stream.of(events)
                        .map(event -> event.split(" ", 2))
                        .map(parts -> new Event(
                                Envelope.eventType(parts[0]),
                                new Envelope(parts[0], HexFormat.of().parseHex(parts[1])).encode()))
                        .toList(),
                List.of());
    }

    private static Given answered(String method, String response) {
        return new Given(Reply.ok(method, HexFormat.of().parseHex(response)).encode(), List.of(), List.of());
    }

    private static Given rejected(String method, Code code, String message) {
        return new Given(Reply.rejected(method, new Rejection(code, message)).encode(), List.of(), List.of());
    }

    private static Given scheduled(TimerChange... changes) {
        return new Given(replied("").reply(), List.of(), List.of(changes));
    }
}
