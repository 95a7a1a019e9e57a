package io.dsfm.maelstrom.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.RequestException;
import io.dsfm.statemachine.testkit.MaelstromCall;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's mapping sees plain values, and its failures are never hidden in the history. */
final class MappingTranslatorTest {

    private static final byte[] BYTES = {1, 2};

    @TempDir
    private Path directory;

    private Translator.Work translate(String json, Function<Map<String, Object>, MaelstromCall> calls)
            throws Exception {
        MaelstromMapping mapping = new MaelstromMapping() {
            @Override
            public String workload() {
                return "any";
            }

            @Override
            public MaelstromCall call(String type, Map<String, Object> request) {
                return calls.apply(request);
            }
        };
        ObjectNode body = (ObjectNode) Message.JSON.readTree(json.replace('\'', '"'));
        return new MappingTranslator(mapping, directory.resolve("failure")).translate("txn", body);
    }

    private static String text(ObjectNode reply) {
        return reply.toString().replace('"', '\'');
    }

    @Test
    void everyKindOfValueSurvivesTheRoundTrip() throws Exception {
        String fields = "'txn':[['r',1,null]],'offsets':{'k':2.5},'flag':true}";

        Translator.Local local = (Translator.Local) translate("{" + fields, request -> {
            assertThat(request).containsEntry("txn", List.of(Arrays.asList("r", 1L, null)));
            return MaelstromCall.immediate(request);
        });

        assertThat(text(local.reply())).isEqualTo("{'type':'txn_ok'," + fields);
    }

    @Test
    void anInputIsAnUpdateAndAQueryIsARead() throws Exception {
        Translator.Update update = (Translator.Update) translate(
                "{}", request -> MaelstromCall.input(BYTES, reply -> MaelstromCall.error(reply[0], "no")));
        Translator.Read read = (Translator.Read) translate(
                "{}", request -> MaelstromCall.query(BYTES, answer -> Map.of("value", answer.length)));

        assertThat(update.input()).isEqualTo(BYTES);
        assertThat(Message.JSON.readTree("{\"type\":\"error\",\"code\":22,\"text\":\"no\"}"))
                .isEqualTo(update.answer().reply(new byte[] {22}));
        assertThat(read.query()).isEqualTo(BYTES);
        assertThat(text(read.answer().reply(BYTES))).isEqualTo("{'type':'txn_ok','value':2}");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anExceptionIsReportedWithItsRequest() {
        assertFails(
                () -> translate(
                        "{'key':7}", request -> MaelstromCall.query((byte[]) request.get("key"), answer -> Map.of())),
                "request={\"key\":7}",
                "ClassCastException",
                "MappingTranslatorTest.java");
    }

    @Test
    void aReplyThatIsNoJsonIsReportedWithItsResult() throws Exception {
        Translator.Read read = (Translator.Read) translate(
                "{}", request -> MaelstromCall.query(BYTES, answer -> Map.of("value", answer)));

        assertFails(() -> read.answer().reply(BYTES), "resultHex=0102", "the reply contains a byte[]; accepted: Map");
    }

    private void assertFails(ThrowingCallable call, String... texts) {
        assertThatExceptionOfType(RequestException.class)
                .isThrownBy(call)
                .extracting(RequestException::code)
                .isEqualTo(ErrorCode.CRASH);
        assertThat(directory.resolve("failure")).content().contains(texts);
    }
}
