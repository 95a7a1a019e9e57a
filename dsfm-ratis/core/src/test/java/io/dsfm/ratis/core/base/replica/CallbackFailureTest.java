package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.statemachine.Revertible;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure outside an input is the variant's, and must not look like one of the node. */
final class CallbackFailureTest {

    @ParameterizedTest
    @ValueSource(strings = {"mark", "revertTo", "forgetBefore", "hasBackgroundWork"})
    void evenAnErrorIsWrappedWithTheNameOfItsMethod(String method) {
        AssertionError thrown = new AssertionError("injected");

        assertThatThrownBy(() -> rollBack(new Failing(method, () -> {
                    throw thrown;
                })))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("threw in " + method + "(")
                .hasCause(thrown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "revertTo", "forgetBefore", "hasBackgroundWork"})
    void aLostProcessIsNotWrapped(String method) {
        MachineLostException lost = new MachineLostException("injected");

        assertThatThrownBy(() -> rollBack(new Failing(method, () -> {
                    throw lost;
                })))
                .isSameAs(lost);
    }

    private static void rollBack(Failing machine) {
        Driver driver = new Driver(machine);
        driver.replica.mark();
        driver.open(1);
        driver.replica.revertTo(0);
        driver.replica.forgetBefore(1);
    }

    private static final class Failing extends Counters.InArray implements Revertible {
        private final String method;
        private final Runnable failure;

        Failing(String method, Runnable failure) {
            this.method = method;
            this.failure = failure;
        }

        private void onCall(String called) {
            if (called.equals(method)) {
                failure.run();
            }
        }

        @Override
        public void mark(long point) {
            onCall("mark");
        }

        @Override
        public void revertTo(long point) {
            onCall("revertTo");
        }

        @Override
        public void forgetBefore(long point) {
            onCall("forgetBefore");
        }

        @Override
        public boolean hasBackgroundWork() {
            onCall("hasBackgroundWork");
            return false;
        }
    }
}
