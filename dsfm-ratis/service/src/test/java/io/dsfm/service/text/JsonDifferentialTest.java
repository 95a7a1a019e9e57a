package io.dsfm.service.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.dsfm.service.wire.Canonical;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the JSON mapping with that of Python's Protobuf, which shares no code with it. */
@Tag("slow")
final class JsonDifferentialTest {

    /** The interpreter that sees Debian's packages. */
    private static final String PYTHON = "/usr/bin/python3";

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int ROUNDS = 4;

    /** JSON values that are valid for some field types, and nearly valid for others. */
    private static final String VALUES = """
            null true false 0 -0 1 -1 1.0 1.5 1e2 -1e-2 2147483647 2147483648 -2147483649 4294967296 9007199254740993
            18446744073709551615 18446744073709551616 1e39 1e400 "" "1" "-1" "1.0" "1e2" "0x10" "NaN" "nan" "Infinity"
            "9223372036854775807" "9223372036854775808" "RED" "red" "NULL_VALUE" "YQ==" "YQ" "-_-_" "+/+/" "Y" "\\ud800"
            "1s" "-0.5s" "1.000000001s" "315576000001s" "1m" "a,b.zipCode" "2024-02-29T23:59:59.5+05:30"
            "2023-02-29T00:00:00Z" "2026-31-12T00:00:00Z" "2026-01-01T24:00:00Z" "2026-01-01T00:00:00" "0000-01-01T00:00:00Z"
            [] [1] [null] [[]] ["1"] {} {"1":"a"} {"a":null} {"a":[1,{"b":true}]} {"true":""} {"one_int32":1}
            {"@type":"x/every.Every","oneInt32":1} {"@type":"x/google.protobuf.Duration","value":"1s"}
            {"@type":"x/google.protobuf.Value"} {"@type":"x/google.protobuf.Value","value":null} {"@type":"x/y.Z","a":1}
            """;

    private static final Pattern KNOWN_DIFFERENCES = Pattern.compile(String.join(
            "|",
            // Python departs from the specification:
            "(double|float|value)\":-0}", // it loses the sign
            "(int|fixed)\\d+(value)?\":\"1(\\.0|e2)\"",
            "(many|map)_nullvalue\":.*null",
            "many_value\":null",
            // The reference lists these:
            "(duration|timestamp|fieldmask|\\w{3}value)\":\\{}",
            "(color|nullvalue)\":\"1(\\.0|e2)\"",
            "fieldmask\":\".*_"));

    @TempDir
    private Path directory;

    @BeforeAll
    static void requirePython() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of(PYTHON))
                        && new ProcessBuilder(PYTHON, "-c", "import google.protobuf")
                                        .start()
                                        .waitFor()
                                == 0,
                "needs Debian's python3-protobuf");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachReadsWhatTheOtherWrites(boolean isProto2) throws Exception {
        Descriptor type = isProto2 ? EveryType.PROTO2 : EveryType.PROTO3;
        JsonMessages json = new JsonMessages(type.getFile());
        RandomMessages random = new RandomMessages(type, SEED);
        List<byte[]> messages = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (FieldDescriptor field : type.getFields()) {
                byte[] message = Canonical.encode(random.with(field));
                messages.add(message);
                commands.add("parse " + json.format(type, message));
                commands.add("print " + hex(message));
                commands.add("print-original " + hex(message));
            }
        }

        Iterator<String> answers = python(type, commands);

        for (byte[] message : messages) {
            String parsed = answers.next();
            String printed = answers.next();
            String original = answers.next();
            String where = "repeat with -Ddsfm.seed=" + SEED + ": " + original;
            assertThat(List.of(parsed, printed)).as(where).noneMatch(answer -> answer.startsWith("error"));
            assertThat(canonical(type, HexFormat.of().parseHex(parsed)))
                    .as(where)
                    .isEqualTo(hex(message));
            for (String text : List.of(printed, original)) {
                assertThat(canonical(type, json.parse(type, text, Integer.MAX_VALUE)))
                        .as(where)
                        .isEqualTo(hex(message));
            }
            assertThat(includes(JsonSyntax.parse(json.format(type, message)), JsonSyntax.parse(original)))
                    .as(where)
                    .isTrue();
        }
    }

    /** Python also accepts much that the specification forbids, so {@link JsonMappingTest} checks the rejections. */
    @Test
    void whateverIsAcceptedMeansTheSameToPython() throws Exception {
        Descriptor type = EveryType.PROTO3;
        JsonMessages json = new JsonMessages(type.getFile());
        List<String> texts = new ArrayList<>();
        List<String> meanings = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            for (String value : VALUES.strip().split("\\s+", -1)) {
                String text = "{\"" + field.getName() + "\":" + value + "}";
                if (KNOWN_DIFFERENCES.matcher(text).find()) {
                    continue;
                }
                try {
                    meanings.add(canonical(type, json.parse(type, text, Integer.MAX_VALUE)));
                    texts.add(text);
                } catch (IllegalArgumentException e) {
                    assertThat(e).as(text).hasMessageContainingAll(field.getName(), "accepted: ");
                }
            }
        }

        Iterator<String> answers =
                python(type, texts.stream().map(text -> "parse " + text).toList());

        List<String> differences = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            String answer = answers.next();
            if (answer.startsWith("error")
                    || !canonical(type, HexFormat.of().parseHex(answer)).equals(meanings.get(i))) {
                differences.add(texts.get(i) + ": ours=" + meanings.get(i) + ", Python's=" + answer);
            }
        }
        assertThat(texts).hasSizeGreaterThan(1_000);
        assertThat(differences).isEmpty();
    }

    /** Whether our JSON has all of the standard's. It may have more members, and numbers that are not quoted. */
    private static boolean includes(JsonElement ours, JsonElement standard) {
        if (ours instanceof JsonObject object && standard instanceof JsonObject other) {
            return other.keySet().stream()
                    .allMatch(name -> object.has(name) && includes(object.get(name), other.get(name)));
        }
        if (ours instanceof JsonArray array && standard instanceof JsonArray other) {
            return array.size() == other.size()
                    && IntStream.range(0, array.size()).allMatch(i -> includes(array.get(i), other.get(i)));
        }
        if (ours instanceof JsonPrimitive number && number.isNumber() && standard instanceof JsonPrimitive other) {
            return other.isString()
                    ? new BigDecimal(other.getAsString()).compareTo(number.getAsBigDecimal()) == 0
                            && Math.abs(number.getAsDouble()) < 0x1p53
                    : other.getAsFloat() == number.getAsFloat(); // the round trips check all digits
        }
        return ours.equals(standard);
    }

    private Iterator<String> python(Descriptor type, List<String> commands) throws Exception {
        Path script = directory.resolve("mapping.py");
        try (InputStream in = getClass().getResourceAsStream("mapping.py")) {
            Files.copy(in, script);
        }
        String file = hex(type.getFile().toProto().toByteArray());
        Path input = Files.write(
                directory.resolve("input"),
                Stream.concat(Stream.of(file), commands.stream()).toList());
        Process python = new ProcessBuilder(PYTHON, "-W", "ignore", script.toString())
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(python.getInputStream().readAllBytes(), UTF_8);
        assertThat(python.waitFor()).as(output).isZero();
        List<String> answers = output.lines().toList();
        assertThat(answers).hasSameSizeAs(commands);
        return answers.iterator();
    }

    private static String canonical(Descriptor type, byte[] message) {
        return hex(Canonical.request(DynamicMessage.getDefaultInstance(type), message));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
