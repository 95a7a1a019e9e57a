package io.dsfm.ratis.api.transport;

import static io.dsfm.ratis.api.transport.EchoPort.note;
import static io.dsfm.ratis.api.transport.RawHttp1.JSON;
import static io.dsfm.ratis.api.transport.RawHttp1.say;
import static io.dsfm.ratis.api.transport.RawHttp2.GRPC;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.transport.echo.Note;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Connect protocol's unary calls, as a client sees them. */
@Timeout(120)
final class JsonApiTest {

    private EchoPort port;
    private RawHttp1 client;

    @BeforeEach
    void start() throws IOException {
        port = new EchoPort();
        client = new RawHttp1(port.port());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        port.close();
    }

    static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    private Reply post(String body) throws IOException {
        return client.post(JSON, body.getBytes(UTF_8));
    }

    @Test
    void aResponseShowsZeroValuesAndItsSequence() throws Exception {
        for (String body : List.of("", " \r\n", "\ufeff", "{}")) {
            Reply reply = post(body);

            assertThat(reply.text()).isEqualTo("{\"text\": \"\", \"big_number\": 0, \"children\": []}\n");
            assertThat(reply.headers())
                    .containsEntry("content-type", "application/json")
                    .containsEntry("dsfm-outcome", "executed")
                    .containsEntry("dsfm-sequence", "7");
        }
        assertThat(port.counted).hasSize(4);
        assertThat(port.admission.calls()).isZero();
    }

    @Test
    void aResponseThatJsonCannotShowIsAnErrorThatSaysTheCallWasExecuted() throws Exception {
        Reply reply = post("{\"extra\": {\"@type\": \"x/other.Type\", \"@unknown\": \"0801\"}}");

        assertThat(reply.status()).isEqualTo(500);
        assertThat(reply.text()).contains("the call succeeded", "other.Type", "import");
        assertThat(reply.headers()).containsEntry("dsfm-outcome", "executed").containsEntry("dsfm-sequence", "7");
    }

    @Test
    void acceptsBothSpellingsAndKeepsAllDigits() throws Exception {
        post("{\"bigNumber\": 9007199254740993}").assertEchoes("\"big_number\": \"9007199254740993\"");
        post("{\"big_number\": \"-9223372036854775808\"}").assertEchoes("\"-9223372036854775808\"");
        post("{\"extra\": {\"@type\": \"x/echo.Note\", \"text\": \"in\"}}").assertEchoes("Note\", \"text\": \"in\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void acceptsTextAsEditorsSaveIt(String charset) throws Exception {
        for (String start : List.of("", "\ufeff")) {
            byte[] body = (start + "{\r\n\"text\":\r\"é€😀\"\n}\r\n").getBytes(Charset.forName(charset));

            client.post("Content-Type: Application/JSON; charset=\"UTF-8\"\r\n", body)
                    .assertEchoes("\"é€😀\"");
        }
    }

    @Test
    void anotherCharsetMustBeDeclared() throws Exception {
        byte[] body = "{\"text\": \"é\"}".getBytes(ISO_8859_1);

        client.post(JSON, body).assertRefused(400, "invalid_argument", "not valid UTF-8 at byte 10");
        client.post("Content-Type: application/json;charset=ISO-8859-1\r\n", body)
                .assertEchoes("é");
    }

    @Test
    void anErrorNamesTheField() throws Exception {
        post("{\"children\": [{}, {\"txt\": 1}]}").assertRefused(400, "invalid_argument", "field 'children[1].txt'");
        post("{\"text\": 5}").assertRefused(400, "invalid_argument", "field 'text'");
        post("{\"bigNumber\": 9223372036854775808}").assertRefused(400, "invalid_argument", "field 'bigNumber'");
        post("{} {}").assertRefused(400, "invalid_argument", "unexpected text after");
        Reply deep = post("{\"children\": [".repeat(90) + "{\"text\": 1}" + "]}".repeat(90));
        deep.assertRefused(400, "invalid_argument", "children[0].text'");
        assertThat(deep.text()).hasSizeLessThan(400);
        assertThat(port.calls).isEmpty();
        assertThat(port.admission.calls()).isZero();
    }

    @Test
    void nestingAndTheNumberOfValuesAreLimited() throws Exception {
        post("[".repeat(100_000)).assertRefused(400, "invalid_argument", "nested too deeply");
        post("[" + "0,".repeat(140_000) + "0]").assertRefused(400, "invalid_argument", "up to 131072");
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_FOUND, not_found, 404",
        "CANCELLED, canceled, 499",
        "FAILED_PRECONDITION, failed_precondition, 400",
        "ALREADY_EXISTS, already_exists, 409",
        "UNIMPLEMENTED, unimplemented, 501"
    })
    void aRejectionWasExecuted(String code, String name, int status) throws Exception {
        Reply reply = client.send(say("reject " + code)).read();

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text()).isEqualTo("{\"code\": \"" + name + "\", \"message\": \"no \\\"way\\\"\\n\"}\n");
        assertThat(reply.headers()).containsEntry("dsfm-outcome", "executed").containsEntry("dsfm-sequence", "7");
    }

    @Test
    void aResponseThatCannotBeShownWasStillExecuted() throws Exception {
        client.send(say("hold"));
        port.nextCall().answer().complete(Answer.ok(new byte[] {10, 5}, 9));

        Reply reply = client.read();

        assertThat(reply.status()).isEqualTo(500);
        assertThat(reply.headers()).containsEntry("dsfm-outcome", "executed").containsEntry("dsfm-sequence", "9");
    }

    @Test
    void headersBecomeTheOptionsOfABinaryCall() throws Exception {
        Reply reply = client.post(
                String.join(
                        "\r\n",
                        "Content-Type: application/proto",
                        "Connect-Protocol-Version: 1",
                        "Connect-Timeout-Ms: 600000",
                        "Idempotency-Key: k1",
                        ""),
                note("hi").toByteArray());

        assertThat(Note.parseFrom(reply.body())).isEqualTo(note("hi"));
        assertThat(reply.headers()).containsEntry("content-type", "application/proto");
        CallOptions options = port.nextCall().options();
        assertThat(options.key()).isEqualTo("k1");
        assertThat(options.timeout()).isBetween(Duration.ofMinutes(8), Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Connect-Timeout-Ms: 5s         | 400 | invalid_argument  | up to 10 digits
            Connect-Timeout-Ms: 0          | 504 | deadline_exceeded | before the call was forwarded
            Connect-Protocol-Version: 2    | 400 | invalid_argument  | accepted: 1
            Content-Encoding: br           | 501 | unimplemented     | accepted: gzip, identity
            Content-Encoding: gzip         | 400 | invalid_argument  | not valid gzip
            dsfm-release: soon             | 400 | invalid_argument  | dsfm-release
            Origin: https://other.example  | 403 | permission_denied | web pages
            Origin: http://localhost       | 403 | permission_denied | web pages
            Origin: null                   | 403 | permission_denied | web pages
            Sec-Fetch-Site: same-site      | 403 | permission_denied | web pages
            """)
    void aBadHeaderIsRefusedAndTheConnectionGoesOn(String header, int status, String code, String message)
            throws Exception {
        client.post(JSON + header + "\r\n", "{}".getBytes(UTF_8)).assertRefused(status, code, message);

        assertThat(port.calls).isEmpty();
        assertThat(port.counted).hasSize(1);
        client.send(say("next")).read().assertEchoes("next");
    }

    @Test
    void nodesFetchIsNoBrowser() throws Exception {
        client.post(JSON + "sec-fetch-mode: cors\r\n", new byte[0]).assertEchoes("text");
    }

    @Test
    void aWrongRequestIsToldWhatToDo() throws Exception {
        client.post("", new byte[0]).assertRefused(415, "invalid_argument", "missing Content-Type");
        for (String type : List.of(
                "application/x-www-form-urlencoded", "text/plain; application/json", "multipart/form-data", GRPC)) {
            client.post("Content-Type: " + type + "\r\n", "{}".getBytes(UTF_8))
                    .assertRefused(415, "invalid_argument", "-H 'Content-Type: application/json'");
        }
        client.send("GET / HTTP/1.1\r\n\r\n").read().assertRefused(405, "unimplemented", "to /echo.Echo/Say");
        assertThat(client.send("HEAD / HTTP/1.1\r\n\r\n").readHead().headers()).containsEntry("allow", "POST");
        client.send("OPTIONS / HTTP/1.1\r\nOrigin: https://a.example\r\n\r\n")
                .read()
                .assertRefused(403, "permission_denied", "Origin");
        client.send("POST /Say HTTP/1.1\r\n\r\n").read().assertRefused(404, "unimplemented", "accepted: echo.Echo/Say");
        client.send("POST /echo.Echo/Say?text=a HTTP/1.1\r\n" + JSON + "\r\n")
                .read()
                .assertRefused(400, "invalid_argument", "query string");
        assertThat(port.calls).isEmpty();
    }

    @Test
    void gzipIsLimitedAfterDecompression() throws Exception {
        String headers = JSON + "Content-Encoding: gzip\r\n";

        client.post(headers, gzip("{\"text\": \"zipped\"}".getBytes(UTF_8))).assertEchoes("zipped");
        client.post(headers, new byte[0]).assertEchoes("text");
        client.post(headers, gzip(new byte[2 << 20])).assertRefused(413, "resource_exhausted", "too large");
    }
}
