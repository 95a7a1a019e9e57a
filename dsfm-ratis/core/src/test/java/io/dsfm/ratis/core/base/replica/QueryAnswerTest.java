package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.statemachine.StateMachine;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

final class QueryAnswerTest {

    @Test
    void anAnswerOutlivesTheMachinesScratchBuffer() {
        byte[] scratch = {1};
        StateMachine counters = new Counters.InArray();
        Class<?>[] types = {StateMachine.class};
        StateMachine machine = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                types,
                (self, method, arguments) ->
                        method.getReturnType() == byte[].class ? scratch : method.invoke(counters, arguments));
        Replica replica = new Driver(machine).replica;

        byte[] answer = replica.query("", new byte[0]);
        byte[] tried = replica.tryQuery("", new byte[0]);
        scratch[0] = 2;

        assertThat(answer).containsExactly(1);
        assertThat(tried).containsExactly(1);
    }
}
