package io.dsfm.export.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.SinkException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.Test;

final class FailuresTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Kind kind(Exception cause, Duration age) {
        return Failures.ofTransaction(new ExecutionException(new KafkaException("wrapped", cause)), age, TIMEOUT)
                .kind();
    }

    @Test
    void onlyAYoungTransactionWasFenced() {
        for (Exception cause : List.of(new ProducerFencedException("x"), new InvalidProducerEpochException("x"))) {
            assertThat(kind(cause, TIMEOUT.minusMillis(1))).isEqualTo(Kind.FENCED);
            assertThat(kind(cause, TIMEOUT)).isEqualTo(Kind.TRANSIENT);
        }
    }

    @Test
    void retriesOutagesAndStopsAtMisconfiguration() {
        assertThat(List.of(
                        new TimeoutException("x"),
                        new NotEnoughReplicasException("x"),
                        new InvalidReplicationFactorException("x"),
                        new InvalidPidMappingException("x")))
                .allMatch(cause -> kind(cause, Duration.ZERO) == Kind.TRANSIENT);
        assertThat(List.of(
                        new SslAuthenticationException("x"),
                        new TransactionalIdAuthorizationException("x"),
                        new InvalidTxnTimeoutException("x")))
                .allMatch(cause -> kind(cause, Duration.ZERO) == Kind.PERMANENT);
    }
}
