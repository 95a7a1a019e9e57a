package io.dsfm.ratis.api.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.Map;

/** An HTTP response as a client saw it, with its trailers among the headers. */
record Reply(int status, Map<String, String> headers, byte[] body) {

    String text() {
        return new String(body, UTF_8);
    }

    void assertEchoes(String text) {
        assertThat(text()).contains(text);
        assertThat(status).isEqualTo(200);
    }

    void assertRefused(int expectedStatus, String code, String message) {
        assertThat(text())
                .startsWith("{\"code\": \"" + code + "\", \"message\": \"")
                .contains(message);
        assertThat(status).isEqualTo(expectedStatus);
        assertThat(headers)
                .containsEntry("dsfm-outcome", "not-executed")
                .containsEntry("content-type", "application/json")
                .doesNotContainKeys("dsfm-sequence", "access-control-allow-origin");
        assertRetryHeaders();
    }

    void assertGrpcRefused(Status.Code code, String message) {
        assertThat(headers.get("grpc-message")).contains(message);
        assertThat(headers)
                .containsEntry("grpc-status", Integer.toString(code.value()))
                .containsEntry("dsfm-outcome", "not-executed");
        assertRetryHeaders();
    }

    /** A program needs the headers to learn what the message tells a person. */
    private void assertRetryHeaders() {
        boolean isTooLarge = (text() + headers.get("grpc-message")).contains("too large");
        assertThat(headers.get("dsfm-retry")).isEqualTo(isTooLarge ? "never" : null);
        assertThat(headers.get("grpc-retry-pushback-ms")).isEqualTo(isTooLarge ? "-1" : null);
    }
}
