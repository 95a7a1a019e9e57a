package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class RequestEncoderTest {
    private static final String VALUES = """
            0 -1 1.0 1.5 1e3 2147483648 9007199254740993.0 9223372036854775808 18446744073709551616 true null
            "" "007" "+1" "1d" "0x1p3" "٣" "NaN" "true" "FRONT_ROW" "AQ==" "-_8" "é😀" "\\ud800" [] [1,2] [null] [[1]] {}
            {"id":1} {"x":1} {"note":"a","count":1} {"owner_name":"a","ownerName":"b"} {"seconds":999999999999999}
            "2026-02-30T00:00:00Z" "1969-12-31T23:59:59.5Z" "2026-01-02T03:04:05.123456789Z" "0000-01-01T00:00:00Z"
            "2026-01-02T03:04:05-00:30" "2026-01-02T03:04:05+19:00" "2026-01-02T03:04:05x01:00"
            """;

    @Test
    void agreesWithTheTextFormatOnEveryFieldAndValue() throws Exception {
        var method = SeatRecorder.SCHEMA.method("AddSeat");
        var encoder = new RequestEncoder(method, SeatRecorder.TEXT);
        for (var field : method.getInputType().getFields()) {
            for (String value : VALUES.strip().split("\\s+", -1)) {
                String json = "{\"" + field.getJsonName() + "\":" + value + "}";
                assertThat(decoded(() -> encoder.encode(JsonTree.parse(json))))
                        .as(json)
                        .isEqualTo(decoded(() -> SeatRecorder.TEXT.parseInput("AddSeat " + json)));
            }
        }
    }

    private static String decoded(Callable<byte[]> input) throws Exception {
        try {
            return SeatRecorder.TEXT.formatInput(ByteBuffer.wrap(input.call()));
        } catch (IllegalArgumentException e) {
            return "invalid";
        }
    }
}
