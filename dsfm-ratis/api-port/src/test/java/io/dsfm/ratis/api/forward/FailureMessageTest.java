package io.dsfm.ratis.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailureMessageTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "use a new key: requestNumber=3, executed=no | use a new key",
                "deadline passed: leader=none, requestNumber=none, executed=unknown | deadline passed: leader=none",
                "query deadline passed: leader=none | query deadline passed: leader=none"
            })
    void messagesLeaveOutTheFieldsOfThePortsSession(String message, String expected) {
        assertThat(Failures.message(new IllegalStateException(message))).isEqualTo(expected);
    }
}
