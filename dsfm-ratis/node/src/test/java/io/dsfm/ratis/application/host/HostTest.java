package io.dsfm.ratis.application.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A process refuses a state only for what every process would refuse it for. */
final class HostTest {

    /** Restores nothing. */
    private record Unable(Throwable why) implements StateMachine {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {}

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            restoreSnapshot(0, in);
        }

        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
            if (why instanceof Error error) {
                throw error;
            }
            throw new IOException(why);
        }

        @Override
        public long digest() {
            return 0;
        }
    }

    /** Gives what a process answers that is to take the state of version 1. */
    private static Message restore(Throwable why) throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        PipeLink node = new PipeLink(InputStream.nullInputStream(), sent);
        node.send(new Message().begin(MessageType.RESTORE).putInt(1));
        node.send(new Message().begin(MessageType.END));
        ByteArrayOutputStream answered = new ByteArrayOutputStream();
        PipeLink process = new PipeLink(new ByteArrayInputStream(sent.toByteArray()), answered);
        Message message = new Message();
        process.receive(message);

        new Host(() -> new Unable(why), 1, process, 1 << 10, true).on(message);

        Message answer = new Message();
        new PipeLink(new ByteArrayInputStream(answered.toByteArray()), OutputStream.nullOutputStream()).receive(answer);
        return answer;
    }

    @Test
    void whatTheStateMachineDoesNotTakeIsRefused() throws IOException {
        Message answer = restore(new IllegalStateException("injected"));

        assertThat(answer.type()).isEqualTo(MessageType.FAILED);
        assertThat(answer.readText()).contains("injected").doesNotContain("IOException");
    }

    @Test
    void closesEachMachineOnceEvenIfAResetFails() throws IOException {
        List<String> calls = new ArrayList<>();
        Supplier<StateMachine> machines = () -> {
            calls.add("create");
            if (calls.size() == 3) {
                throw new IllegalStateException("injected");
            }
            Class<?>[] types = {StateMachine.class, AutoCloseable.class};
            return (StateMachine) Proxy.newProxyInstance(
                    getClass().getClassLoader(), types, (proxy, method, arguments) -> calls.add(method.getName()));
        };
        Host host = new Host(
                machines, 1, new PipeLink(InputStream.nullInputStream(), new ByteArrayOutputStream()), 64, false);

        host.on(new Message().begin(MessageType.RESET));
        host.on(new Message().begin(MessageType.RESET));
        host.close();

        assertThat(calls).containsExactly("create", "close", "create", "create", "close");
    }

    /** Another one may have more memory, or a deeper stack. */
    @Test
    void anErrorEndsTheProcess() {
        assertThatThrownBy(() -> restore(new StackOverflowError("injected")))
                .isInstanceOf(IOException.class)
                .hasRootCauseInstanceOf(StackOverflowError.class);
    }
}
