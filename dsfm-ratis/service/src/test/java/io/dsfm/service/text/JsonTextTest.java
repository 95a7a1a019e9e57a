package io.dsfm.service.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.LedgerProto;
import io.dsfm.service.fixture.Shapes;
import io.dsfm.service.fixture.Shapes.Wide;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.schema.Sketch;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.RandomWides;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people type and read. */
final class JsonTextTest {

    private static final JsonText LEDGER =
            new JsonText(Schema.of(LedgerProto.getDescriptor().getServices().get(0), List.of(), List.of()));
    private static final JsonText SHAPES =
            new JsonText(Schema.of(Shapes.getDescriptor().getServices().get(0), List.of(), List.of()));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Transfer {\"from\": 1, \"to\": 2, \"cents\": 500}",
                "transfer{\"cents\":\"500\",\"to\":2.0,\"from\":1e0}",
                "Transfer '{\"from\": 1, \"to\": 2, \"cents\": 500}'",
                "\ufeff Transfer \ufeff{\r\n\t\"from\": 1,\r\n\t\"to\": 2,\r\n\t\"cents\": 500\r\n}\r\n"
            })
    void acceptsJsonAsPeopleTypeIt(String text) {
        byte[] input = LEDGER.parseInput(text);

        assertThat(input)
                .isEqualTo(envelope(
                        "Transfer",
                        TransferRequest.newBuilder()
                                .setFrom(1)
                                .setTo(2)
                                .setCents(500)
                                .build()));
        assertThat(LEDGER.formatInput(view(input))).isEqualTo("Transfer {\"from\": 1, \"to\": 2, \"cents\": 500}");
        assertThat(LEDGER.formatInputType(view(input))).isEqualTo("Transfer");
    }

    @Test
    void theHintAfterAnErrorShowsOnlyTheMethodThatWasMeant() {
        assertThat(LEDGER.syntaxOf("transfer {\"sum\": 1}"))
                .isEqualTo("usage: submit Transfer '{\"from\": 0, \"to\": 0, \"cents\": 0}'");
        assertThat(LEDGER.syntaxOf("Send {}")).isEqualTo(LEDGER.syntax());
    }

    @Test
    void theBodyIsOptionalAndNamesHaveTwoSpellings() {
        assertThat(LEDGER.parseQuery("GetAccount")).isEqualTo(LEDGER.parseQuery("GetAccount {\"id\": null}"));
        assertThat(SHAPES.parseInput("Put {\"big_number\": 9007199254740993}"))
                .isEqualTo(SHAPES.parseInput("Put {\"bigNumber\": \"9007199254740993\"}"))
                .isEqualTo(envelope(
                        "Put", Wide.newBuilder().setBigNumber((1L << 53) + 1).build()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                     | the method's name is missing, accepted: Put
            Putt {}                                | unknown method 'Putt', accepted: Put
            Put {} x                               | unexpected text after the JSON value
            Put {}{}                               | unexpected text after the JSON value
            Put {text: 1}                          | invalid JSON near line 1 column 3
            Put {"count": 1,}                      | invalid JSON
            Put {"count": 1                        | incomplete JSON
            Put [1]                                | invalid request: value=[1], accepted: an object
            Put {"count": 1, "count": 2}           | duplicate field 'count'
            Put {"big_number": 1, "bigNumber": 2}  | duplicate field 'bigNumber'
            Put {"child": {"text": "", "text": 1}} | duplicate field 'child.text'
            Put {"children": [{"count": 007}]}     | at or after field 'children[0].count'
            Put {"count": 184467440737095516160}   | field 'count'
            Put {"byNumber": {"1": {}, "1.0": {}}} | duplicate key 'byNumber.1.0'
            Put {"child": {"txt": ""}}             | unknown field 'child.txt' in Wide, accepted: big_number, text,
            Put {"count": 1.5}                     | 'count': value=1.5, accepted: an integer from -2147483648 to 2147483647
            Put {"count": 2147483648}              | 'count': value=2147483648
            Put {"count": 1e999999999}             | 'count': value=1e999999999
            Put {"count": [5]}                     | 'count': value=[5]
            Put {"small": -1}                      | accepted: an integer from 0 to 4294967295
            Put {"ratio": 1e39}                    | accepted: a number that fits a float
            Put {"children": [{}, {"text": 5}]}    | 'children[1].text': value=5, accepted: Unicode text in double quotes
            Put {"text": "\\ud800"}                | invalid field 'text'
            Put {"numbers": 1}                     | 'numbers': value=1, accepted: an array
            Put {"numbers": [null]}                | 'numbers[0]': value=null
            Put {"color": "red"}                   | accepted: "COLOR_UNSPECIFIED", "RED"
            Put {"blob": "!"}                      | accepted: Base64
            Put {"count": 0, "other": {}}          | field 'other' excludes 'count', accepted: one of count, other
            Put {"time": "today"}                  | 'time': value="today", accepted: a time such as
            Put {"pause": 5}                       | 'pause': value=5, accepted: seconds such as "1.5s"
            Put {"free": 5}                        | 'free': value=5, accepted: an object
            Put {"any": {"@type": "x/y", "a": 1}}  | invalid field 'any.@type'
            Put {"@unknown": "0a00"}               | shapes.Wide.big_number is of type int64
            """)
    void anErrorIsOneLineThatNamesTheField(String text, String problem) {
        assertThatThrownBy(() -> SHAPES.parseInput(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem)
                .hasMessageNotContaining("\n");
    }

    @Test
    void deepNestingIsRejected() {
        for (int levels : new int[] {65, 150, 100_000}) {
            for (String field : List.of("child", "free")) {
                String json = ("{\"" + field + "\":").repeat(levels) + "{}" + "}".repeat(levels);

                assertThatThrownBy(() -> SHAPES.parseInput("Put " + json))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("nested");
            }
        }
    }

    @Test
    void theWrongCommandNamesTheRightOne() {
        assertThatThrownBy(() -> LEDGER.parseQuery("Transfer {}"))
                .hasMessage("Transfer is a command: use 'dsfm submit'");
        assertThatThrownBy(() -> LEDGER.parseInput("GetAccount")).hasMessage("GetAccount is a query: use 'dsfm query'");
    }

    @Test
    void theSyntaxHasAValidExampleOfEachMethod() {
        assertThat(LEDGER.syntax().lines())
                .contains(
                        "  submit Transfer '{\"from\": 0, \"to\": 0, \"cents\": 0}'",
                        "  query  GetAccount '{\"id\": 0}'");
        String example = SHAPES.syntax().lines().toList().get(1);
        assertThat(example).contains("\"count\": 0", "\"time\": \"1970-01-01T00:00:00Z\"");
        assertThat(SHAPES.parseInput(example.replace("submit", ""))).isNotEmpty();
    }

    @Test
    void repliesShowZerosAndKeepTextAsItIs() {
        String owner = "Zoë <b>'&' 日本\u200c\ud83d\ude00";
        Account account =
                Account.newBuilder().setOwner(owner + "\n\u001b\u202e").build();
        byte[] rejected = Reply.rejected("Open", new Rejection(Code.NOT_FOUND, "no\n\"é\""))
                .encode();

        assertThat(LEDGER.formatAnswer(
                        view(Reply.ok("GetAccount", account.toByteArray()).encode())))
                .isEqualTo("{\"owner\": \"" + owner + "\\n\\u001b\\u202e\", \"cents\": 0, \"labels\": {}}");
        assertThat(LEDGER.formatReply(view(rejected))).isEqualTo("rejected: NOT_FOUND: no\\n\"é\"");
        assertThat(LEDGER.replyFields(view(rejected)))
                .isEqualTo(Map.of("@rejected", Map.of("code", "NOT_FOUND", "message", "no\n\"é\"")));
    }

    @Test
    void everyValidInputSurvivesFormattingAndParsing() throws Exception {
        JsonFormat.Parser standard = JsonFormat.parser()
                .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                        .add(Wide.getDescriptor())
                        .build());
        for (int seed = 0; seed < 200; seed++) {
            byte[] input = envelope("Put", new RandomWides(seed).next(2));
            String text = SHAPES.formatInput(view(input));

            if (!text.contains("\"seconds\"")) { // a timestamp that the standard mapping cannot write
                assertThat(SHAPES.parseInput(text)).as(text).isEqualTo(input);
                Wide.Builder parsed = Wide.newBuilder();
                standard.merge(text.substring("Put ".length()), parsed);
                assertThat(envelope("Put", parsed.build())).as(text).isEqualTo(input);
            }
        }
        String unknown = "Put {\"any\": {\"@type\": \"x/y\", \"@unknown\": \"ff\"}, \"@unknown\": \"f00107\"}";
        assertThat(SHAPES.formatInput(view(SHAPES.parseInput(unknown))))
                .contains("{\"@type\": \"x/y\", \"@unknown\": \"ff\"}", "\"@unknown\": \"f00107\"");
    }

    @Test
    void anyBytesAreFormattedAsOneLine() {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = envelope(seed % 2 == 0 ? "Put" : "shapes.Wide", new RandomWides(seed).next(2));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();

            assertThat(SHAPES.formatInput(view(bytes))
                            + SHAPES.formatInputType(view(bytes))
                            + SHAPES.formatReply(view(bytes))
                            + SHAPES.formatEvent(seed, view(bytes)))
                    .as("seed %d", seed)
                    .doesNotContainPattern("[\\p{Cc}\\p{Zl}]");
            assertThat(SHAPES.eventFields(seed, view(bytes))).isNotNull();
        }
    }

    @Test
    void eventsHaveNamesAndFields() {
        int type = Envelope.eventType("shapes.Wide");
        byte[] event = envelope(
                "shapes.Wide",
                Wide.newBuilder()
                        .addNumbers(-1)
                        .setRatio(0.1f)
                        .setBigNumber(5)
                        .setReal(Double.NaN)
                        .build());

        assertThat(SHAPES.formatEventType(type)).isEqualTo("Wide");
        assertThat(List.of("Wide", "shapes.Wide", Integer.toString(type)))
                .allMatch(name -> SHAPES.parseEventType(name) == type);
        assertThat(SHAPES.formatEvent(type, view(event))).startsWith("Wide {\"big_number\": 5, \"text\": \"\"");
        assertThat(SHAPES.eventFields(type, view(event)))
                .containsAllEntriesOf(Map.of("numbers", List.of(-1), "ratio", 0.1, "big_number", 5L, "real", "NaN"));
        assertThatThrownBy(() -> SHAPES.parseEventType("Wid"))
                .hasMessageEndingWith("accepted: Narrow, Wide, 0 to 65535");
    }

    @Test
    void theFieldsOfAnEventKeepWholeNumbersWhole() {
        byte[] event = envelope(
                "shapes.Wide",
                Wide.newBuilder()
                        .setFree(Structs.of("order", Values.of(12345678), "rate", Values.of(0.5)))
                        .build());

        assertThat(SHAPES.eventFields(0, view(event))).containsEntry("free", Map.of("order", 12345678L, "rate", 0.5));
    }

    @Test
    void aFilterCannotPretendToSeparateEventsWithOneHash() {
        JsonText text = new JsonText(Sketch.of("message E987", "message E6200"));
        int type = Envelope.eventType("E987");

        assertThat(text.parseEventType(text.formatEventType(type))).isEqualTo(Envelope.eventType("E6200"));
        assertThat(text.formatEvent(type, view(new Envelope("E6200", new byte[0]).encode())))
                .isEqualTo("E6200 {}");
        assertThatThrownBy(() -> text.parseEventType("E987")).hasMessageContainingAll("shares event type", "E6200");
    }

    private static byte[] envelope(String name, Message message) {
        return new Envelope(name, Canonical.encode(message)).encode();
    }

    private static ByteBuffer view(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }
}
