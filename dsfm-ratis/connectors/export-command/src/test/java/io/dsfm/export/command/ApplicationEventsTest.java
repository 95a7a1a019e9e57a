package io.dsfm.export.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TextFormat.ParseException;
import io.dsfm.export.JsonEvent;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonText;
import io.dsfm.service.wire.Envelope;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ApplicationEventsTest {

    private static final String A = "field { name: 'a' number: 1 type: TYPE_INT64 }";
    private static final String B = "field { name: 'b' number: 2 type: TYPE_STRING }";

    private final List<StateMachineProvider> jar = new ArrayList<>();
    private final ApplicationEvents events = new ApplicationEvents(application -> jar, (application, jars) -> null);

    private record Build(int specificationVersion, TextFormat textFormat) implements StateMachineProvider {

        @Override
        public String application() {
            return "app";
        }

        @Override
        public String variant() {
            return "only";
        }

        @Override
        public byte[] schema() {
            return new byte[textFormat instanceof JsonText ? 1 : 0];
        }

        @Override
        public StateMachine create() {
            throw new AssertionError("an exporter executes nothing");
        }
    }

    private static Build service(int version, String fields) throws Exception {
        FileDescriptor file = FileDescriptor.buildFrom(proto(fields), new FileDescriptor[0]);
        return new Build(version, new JsonText(Schema.of(file.getServices().get(0), List.of(), List.of())));
    }

    private static FileDescriptorProto proto(String fields) throws ParseException {
        return com.google.protobuf.TextFormat.parse(
                "name: 'a.proto' syntax: 'proto3' package: 'p' service { name: 'S' } message_type { name: 'Empty' }"
                        + " message_type { name: 'Paid' " + fields + " }",
                FileDescriptorProto.class);
    }

    private JsonEvent convert(int type, byte[] payload) throws Exception {
        List<StreamResult.Event> two =
                List.of(new StreamResult.Event(type, payload), new StreamResult.Event(type, payload));
        return events.events(new StreamResult(7, 0, 1_500_000_001, 1, 1, 0, new byte[0], two, new byte[0]))
                .get(1);
    }

    private String convert(String name, String hex) throws Exception {
        JsonEvent event = convert(
                Envelope.eventType(name), new Envelope(name, HexFormat.of().parseHex(hex)).encode());
        return event.type() + " " + event.json();
    }

    @Test
    void convertsTheEventsOfAServiceWithoutDroppingAnything() throws Exception {
        jar.add(service(1, A));
        events.require("app", 1);

        assertThat(convert("p.Paid", "0805")).isEqualTo("Paid {\"a\":5}");
        assertThat(convert("p.Empty", "")).isEqualTo("Empty {}");
        assertThat(convert("p.Paid", "0805120100")).isEqualTo("Paid {\"a\":5,\"@unknown\":\"120100\"}");
        assertThat(convert("p.Gone", "0805")).isEqualTo("p.Gone {\"base64\":\"CgZwLkdvbmUSAggF\"}");
    }

    @Test
    void prefersTheActiveVersionUnlessAnotherKnowsMore() throws Exception {
        jar.addAll(List.of(service(2, A + B), service(1, A)));
        events.require("app", 1);

        assertThat(convert("p.Paid", "0805")).isEqualTo("Paid {\"a\":5}");
        assertThat(convert("p.Paid", "120100")).isEqualTo("Paid {\"a\":0,\"b\":\"\\u0000\"}");
    }

    @Test
    void needsAJarThatIsAtLeastAsNewAsTheGroup() throws Exception {
        assertThatThrownBy(() -> events.require("app", 1)).hasMessageContainingAll("no jar", "--base64");
        jar.add(service(1, A));
        assertThatThrownBy(() -> events.require("app", 2)).hasMessageContaining("has version 1");

        jar.set(0, service(2, A + B));
        events.require("app", 2);
        assertThat(convert("p.Paid", "0805")).isEqualTo("Paid {\"a\":5,\"b\":\"\"}");
    }

    @Test
    void usesAStateMachinesFieldsOrElseBase64() throws Exception {
        jar.add(new Build(1, new TextFormat() {
            @Override
            public Map<String, Object> eventFields(int type, ByteBuffer event) {
                return type == 1 ? Map.of("s", List.of("\"\ud83d\ude00\ud800x", Double.NaN)) : Map.of();
            }
        }));
        events.require("app", 1);

        assertThat(convert(1, new byte[0]).json()).isEqualTo("{\"s\":[\"\\\"\ud83d\ude00\\ud800x\",\"NaN\"]}");
        assertThat(convert(2, new byte[] {-1}))
                .isEqualTo(new JsonEvent(7, 1, Instant.ofEpochSecond(1, 500_000_001), "2", "{\"base64\":\"/w==\"}"));
    }
}
