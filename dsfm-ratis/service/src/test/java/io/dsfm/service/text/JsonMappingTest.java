package io.dsfm.service.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of Protobuf's JSON specification, and the differences that the reference lists. */
final class JsonMappingTest {

    private static final Descriptor EVERY = EveryType.PROTO3;
    private static final JsonMessages JSON = new JsonMessages(EVERY.getFile());
    private static final JsonMessages WITHOUT_IMPORTS =
            new JsonMessages(Any.getDescriptor().getFile());

    /** An empty last column means that the value comes back as it was sent. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            one_int32        | "-2147483648"                      | -2147483648
            one_int32        | "1e2"                              | 100
            one_uint32       | 4.294967295e9                      | 4294967295
            one_sint64       | -9223372036854775808               | "-9223372036854775808"
            one_fixed64      | "18446744073709551615"             |
            one_float        | 3.4028235E38                       |
            one_double       | "-Infinity"                        |
            one_double       | "1.5"                              | 1.5
            optional_double  | -0.0                               |
            optional_int32   | 0                                  |
            optional_int32   | null                               | absent
            many_int32       | null                               | []
            map_int32        | null                               | {}
            one_every        | null                               | absent
            one_bytes        | "-_8"                              | "+/8="
            one_string       | "\\u0000\\ud83d\\ude00\\/"         | "\\u0000😀/"
            one_color        | -1                                 | "infra_red"
            one_color        | 7                                  |
            by_bool          | {"true": "a"}                      |
            by_uint64        | {"18446744073709551615": ""}       |
            case_nullvalue   | null                               |
            many_nullvalue   | [null, "NULL_VALUE", 0]            | [null, null, null]
            map_nullvalue    | {"a": null}                        |
            one_value        | null                               |
            many_value       | [null, [], {}, "1", true]          |
            many_value       | null                               | []
            one_struct       | {"count": 3, "order": 12345678}    |
            one_struct       | {"@type": 1, "@unknown": {"": null}} |
            one_listvalue    | [3.0, -1e18, 0.5, -0.0, 1e300]     | [3, -1000000000000000000, 0.5, -0.0, 1.0E300]
            one_int32value   | 0                                  |
            one_int32value   | null                               | absent
            one_empty        | {}                                 |
            one_timestamp    | "0001-01-01T00:00:00Z"             |
            one_timestamp    | "9999-12-31T23:59:59.999999999Z"   |
            one_timestamp    | "1582-10-10T00:00:00Z"             |
            one_timestamp    | "2024-02-29T00:00:00.5+23:59"      | "2024-02-28T00:01:00.500Z"
            one_timestamp    | "1969-12-31T23:00:00.0001-00:30"   | "1969-12-31T23:30:00.000100Z"
            one_duration     | "-0.5s"                            | "-0.500s"
            one_duration     | "315576000000.999999999s"          |
            one_fieldmask    | "a.zipCode,b"                      |
            one_fieldmask    | ""                                 |
            one_any          | {}                                 |
            one_any          | {"value": "1s", "@type": "x/google.protobuf.Duration"} | {"@type": "x/google.protobuf.Duration", "value": "1s"}
            """)
    void followsTheSpecification(String field, String sent, String shown) throws Exception {
        assertThat(echo(field, sent)).isEqualTo(shown == null ? sent : shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            one_int64        | "9007199254740991"                 | 9007199254740991
            one_int64        | 9007199254740992                   | "9007199254740992"
            one_int32        | "007"                              | 7
            one_bool         | "true"                             | true
            one_bool         | TRUE                               | true
            one_string       | "\\'"                              | "'"
            one_color        | "1"                                | "RED"
            by_int32         | {"1.0": ""}                        | {"1": ""}
            one_int32value   | {"value": 5}                       | 5
            one_timestamp    | {"seconds": 60}                    | "1970-01-01T00:01:00Z"
            one_timestamp    | "2026-1-2T3:4:5.1000000000+1:00"   | "2026-01-02T02:04:05.100Z"
            one_duration     | "+1.s"                             | "1s"
            one_fieldmask    | "zip_code"                         | "zipCode"
            one_any          | {"@type": "x/y.Z"}                 | {"@type": "x/y.Z"}
            one_empty        | {"@unknown": "0801"}               | {"@unknown": "0801"}
            """)
    void differsOnPurpose(String field, String sent, String shown) throws Exception {
        assertThat(echo(field, sent)).isEqualTo(shown);
    }

    /** The second column lists several values. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            one_int32     | "" 1.5 "0x1" "+1" +1 01 2147483648 -2147483649 true [1] {} "NaN" "١"
            one_uint64    | -1 "18446744073709551616" 1e20
            one_float     | "" 3.5e38 NaN "nan" "inf" "1f" .5 1.
            one_double    | 1e309 "-1e309" Infinity "0x1p3"
            one_bool      | 0 1 "" "TRUE"
            one_string    | 1 true 'a' "\\ud800" "\\ude00\\ud83d" "\\u12" "\\x41"
            one_bytes     | 1 "Y" "YQ=" "YQ==YQ==" "é"
            one_color     | "" "red" 1.5 2147483648 RED
            many_int32    | 1 [null] [[1]] [1,] {}
            many_every    | [null]
            map_int32     | [] {"a":null} {"a":1,"a":1}
            by_int32      | {"":""} {"a":""} {"2147483648":""} {1:""}
            by_bool       | {"1":""}
            one_every     | 1 [] {"nothing":null} {"case_int32":1,"case_nullvalue":null} {"one_bool":true,"oneBool":true}
            one_struct    | 1 [] {"a":1e400} {"a":[{"b":-1e400}]} {"a":"\\ud800"} {"\\ud800":1} {"a":1,"a":1}
            one_value     | 1e400 NaN "\\udc00"
            one_listvalue | {} "a" [1e999]
            one_timestamp | "2026-31-12T00:00:00Z" "2026-02-29T00:00:00Z" "1900-02-29T00:00:00Z" "2026-04-31T00:00:00Z"
            one_timestamp | "2026-00-01T00:00:00Z" "2026-01-00T00:00:00Z" "26-01-01T00:00:00Z" "2026-01--1T00:00:00Z"
            one_timestamp | "2026-01-01T24:00:00Z" "2026-01-01T00:60:00Z" "2016-12-31T23:59:60Z" "2026-01-01T00:00:00junkZ"
            one_timestamp | "2026-01-01T00:00:00+24:00" "2026-01-01T00:00:00+00:60" "2026-01-01T00:00:00+01:-30"
            one_timestamp | "2026-01-01T00:00:00+0100" "2026-01-01T00:00:00" "2026-01-01t00:00:00z" "2026-01-01" 0 ""
            one_timestamp | "2026-01-01T00:00:00.0000000001Z" "٢٠٢٦-01-01T00:00:00Z" "10000-01-01T00:00:00Z"
            one_timestamp | "0000-12-31T23:59:59Z" "9999-12-31T23:59:59-00:01" {"seconds":1e15} {"nanos":-1}
            one_duration  | "1" 1 "s" "1m" "1e3s" "--1s" "1.-5s" "315576000001s" "0.0000000001s" "1.123456789junks"
            one_duration  | {"seconds":1,"nanos":-1}
            one_fieldmask | 5 true ["a"] "\\ud800"
            one_any       | 1 {"a":1} {"@type":"every.Every"} {"@type":"x/y.Z","a":1} {"@type":"x/every.Every","a":1}
            one_any       | {"@type":"x/google.protobuf.Value"} {"@type":"x/google.protobuf.Struct","value":{},"a":1}
            one_any       | {"@type":"x/google.protobuf.Timestamp","value":"2026-02-31T00:00:00Z"}
            """)
    void rejects(String field, String values) {
        for (String value : values.split(" ", -1)) {
            assertThatIllegalArgumentException()
                    .as(value)
                    .isThrownBy(() -> JSON.parse(EVERY, "{\"" + field + "\": " + value + "}", 100))
                    .withMessageContainingAll(field, "accepted: ");
        }
    }

    @Test
    void aFieldHasItsOwnNameAndItsJsonName() {
        assertThat(JSON.parse(EVERY, "{\"Other-Name\": \"a\", \"oneInt32\": 1}", 9))
                .isEqualTo(JSON.parse(EVERY, "{\"renamed_string\": \"a\", \"one_int32\": 1}", 9))
                .isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "StringValue\", \"value\": \"hello\"}",
                "Timestamp\", \"value\": \"2030-01-31T12:00:00Z\"}",
                "Duration\", \"value\": \"1s\"}",
                "FieldMask\", \"value\": \"a,b\"}",
                "Struct\", \"value\": {\"a\": [3]}}",
                "SourceContext\", \"file_name\": \"a\"}",
                "Empty\"}"
            })
    void anAnyHoldsWellKnownTypesThatTheServiceDoesNotImport(String rest) throws Exception {
        String text = "{\"@type\": \"type.googleapis.com/google.protobuf." + rest;
        Descriptor any = Any.getDescriptor();

        assertThat(WITHOUT_IMPORTS.format(any, WITHOUT_IMPORTS.parse(any, text, 9)))
                .isEqualTo(text);
    }

    @Test
    void aStructInAnAnyHasOneEncodingAndALimitedDepthWithoutItsImport() {
        String struct = "{\"@type\": \"x/google.protobuf.Struct\", \"value\": %s}";
        Descriptor any = Any.getDescriptor();

        assertThat(WITHOUT_IMPORTS.parse(any, struct.formatted("{\"b\": 1, \"a\": 2}"), 9))
                .isEqualTo(WITHOUT_IMPORTS.parse(any, struct.formatted("{\"a\": 2, \"b\": 1}"), 9));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        WITHOUT_IMPORTS.parse(any, struct.formatted("{\"a\":".repeat(40) + 1 + "}".repeat(40)), 99))
                .withMessageContaining("nested");
    }

    static Stream<Arguments> valuesWithoutAForm() {
        Any opaque =
                Any.newBuilder().setValue(ByteString.copyFrom(new byte[] {8})).buildPartial();
        return Stream.of(
                Arguments.of(
                        Timestamp.newBuilder().setNanos(-1).build(), "{\"seconds\": 0, \"nanos\": -1}", "Timestamp"),
                Arguments.of(
                        Duration.newBuilder().setSeconds(1).setNanos(-1).build(),
                        "{\"seconds\": 1, \"nanos\": -1}",
                        "Duration"),
                Arguments.of(
                        FieldMask.newBuilder().addPaths("zipCode").build(), "{\"paths\": [\"zipCode\"]}", "zipCode"),
                Arguments.of(FieldMask.newBuilder().addPaths("line_1").build(), "{\"paths\": [\"line_1\"]}", "line_1"),
                Arguments.of(
                        Structs.of("a", Values.of(1), "b", Values.of(Double.NaN)), "{\"a\": 1, \"b\": \"NaN\"}", "NaN"),
                Arguments.of(
                        opaque.toBuilder().setTypeUrl("x/y.Z").build(),
                        "{\"@type\": \"x/y.Z\", \"@unknown\": \"08\"}",
                        "x/y.Z has an unknown type; import"),
                Arguments.of(
                        opaque.toBuilder().setTypeUrl("x/google.protobuf.Empty").build(),
                        "{\"@type\": \"x/google.protobuf.Empty\", \"@unknown\": \"08\"}",
                        "malformed"));
    }

    @ParameterizedTest
    @MethodSource("valuesWithoutAForm")
    void aValueWithoutAFormFailsAResponseAndIsShownElsewhere(Message message, String shown, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JSON.format(message.getDescriptorForType(), message.toByteArray()))
                .withMessageContaining(problem);
        assertThat(JsonSyntax.format(new MessagePrinter(name -> null, false).print(message)))
                .isEqualTo(shown);
    }

    @Test
    void anUnknownFieldDoesNotChangeTheFormOfAWellKnownType() throws Exception {
        byte[] unknown = HexFormat.of().parseHex("7801");

        assertThat(JSON.format(Timestamp.getDescriptor(), unknown)).isEqualTo("\"1970-01-01T00:00:00Z\"");
        assertThat(JSON.format(Value.getDescriptor(), unknown)).isEqualTo("null");
    }

    private static String echo(String field, String value) throws Exception {
        byte[] message = JSON.parse(EVERY, "{\"" + field + "\": " + value + "}", 100);
        var shown =
                JsonSyntax.parse(JSON.format(EVERY, message)).getAsJsonObject().get(field);
        return shown == null ? "absent" : JsonSyntax.format(shown);
    }
}
