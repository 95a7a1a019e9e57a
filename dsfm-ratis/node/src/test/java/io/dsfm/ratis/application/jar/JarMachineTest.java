package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.jvm.Registries;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The wrapper has exactly the capabilities of the machine from the jar. */
final class JarMachineTest {

    private final ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {};
    private final ClassCopy classes =
            new ClassCopy(loader, new Registries(loader), new ApplicationLoader(new URL[0], loader).copies());
    private final List<String> callsWithLoader = new ArrayList<>();

    private Object recording(Class<?>... types) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
            if (loader.equals(Thread.currentThread().getContextClassLoader())) {
                callsWithLoader.add(method.getName());
            }
            return method.getName().equals("freeze") ? recording(Freezable.View.class) : null;
        });
    }

    private StateMachine wrapped(Class<?>... types) {
        return JarMachine.of((StateMachine) recording(types), classes);
    }

    @Test
    void passesOnFrozenViewsWithTheJarsContextLoader() throws IOException {
        assertThat(wrapped(StateMachine.class, Revertible.class) instanceof Freezable)
                .isFalse();
        assertThat(wrapped(StateMachine.class, Freezable.class) instanceof Revertible)
                .isFalse();
        StateMachine both = wrapped(StateMachine.class, Revertible.class, Freezable.class);

        ((Revertible) both).mark(1);
        Freezable.View view = ((Freezable) both).freeze();
        view.writeSnapshot(OutputStream.nullOutputStream());
        view.release();

        assertThat(callsWithLoader).containsExactly("mark", "freeze", "writeSnapshot", "release");
    }

    @Test
    void passesOnHandoverAndClosingOnlyIfTheMachineHasThem() throws Exception {
        StateMachine plain = wrapped(StateMachine.class);
        assertThat(JarMachine.transferable(plain)).isNull();
        ((AutoCloseable) plain).close();

        StateMachine able = wrapped(StateMachine.class, Transferable.class, AutoCloseable.class);
        Transferable transferable = JarMachine.transferable(able);
        transferable.plan(1, transferable.state());
        transferable.takeOver(1, "state");
        ((AutoCloseable) able).close();

        assertThat(callsWithLoader).containsExactly("state", "plan", "takeOver", "close");
    }
}
