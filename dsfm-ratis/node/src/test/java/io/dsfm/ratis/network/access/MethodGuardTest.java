package io.dsfm.ratis.network.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.tls.Caller;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which right a call needs, given the method in its envelope. */
final class MethodGuardTest {

    private static final MethodSet LEDGER = new MethodSet(Set.of("Transfer", "Balance"), Set.of("Balance"));
    private static final Caller SUBMITTER = new Caller("app", Set.of(Right.SUBMIT), "name=app");

    private final MethodGuard guard = new MethodGuard(() -> LEDGER, () -> null);

    @Test
    void aQueryThatArrivesAsAnInputNeedsTheRightToQuery() {
        assertThat(guard.checksInputsOf(SUBMITTER)).isTrue();
        assertThat(guard.denial(SUBMITTER, Right.SUBMIT, call("Transfer"))).isNull();
        assertThat(guard.denial(SUBMITTER, Right.SUBMIT, call("Balance")))
                .extracting(MethodGuard.Denial::right)
                .isEqualTo(Right.QUERY);
    }

    @Test
    void findsTheMethodBehindOtherFields() {
        assertThat(guard.denial(
                        SUBMITTER, Right.SUBMIT, ByteBuffer.wrap("\u0010\u0001\n\u0007Balance".getBytes(UTF_8))))
                .isNotNull();
    }

    @Test
    void aRestrictedCallerMaySendOnlyItsMethodsAndNoMalformedEnvelope() {
        Caller restricted = new Caller(
                "app", Set.of(Right.SUBMIT), "name=app", "app", "app", (right, method) -> method.equals("Transfer"));

        assertThat(guard.denial(restricted, Right.SUBMIT, call("Transfer"))).isNull();
        assertThat(guard.denial(restricted, Right.SUBMIT, call("Close"))).isNotNull();
        assertThat(guard.denial(restricted, Right.SUBMIT, ByteBuffer.allocate(3)))
                .isNotNull();
    }

    @Test
    void anUnknownMethodMayBeAQueryOfALaterVersion() {
        assertThat(guard.doubtfulMethod(SUBMITTER, call("Statement"))).isEqualTo("Statement");
        assertThat(guard.doubtfulMethod(SUBMITTER, call("Transfer"))).isNull();
    }

    @Test
    void theInputsOfAStateMachineWithoutMethodsAreNotChecked() {
        assertThat(MethodGuard.NO_METHODS.checksInputsOf(SUBMITTER)).isFalse();
    }

    /** An envelope whose field 1 is the method. */
    private static ByteBuffer call(String method) {
        return ByteBuffer.wrap(("\n" + (char) method.length() + method).getBytes(UTF_8));
    }
}
