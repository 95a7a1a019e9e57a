package io.dsfm.service.testkit;

import io.dsfm.service.runtime.ServiceMachine;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A variant of a service whose machines also execute {@link DeliveryStep}s, and send calls to themselves where a shard would send
 * them to another. All rows stay in one machine, so an invariant sees them all.
 *
 * <p>A previous build has its own copy of the service library, so this class uses a machine only through the API and reflection.
 */
final class Loopback implements StateMachineProvider {

    private record Interceptor(StateMachine machine, String group) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            DeliveryStep step = method.getName().equals("execute") ? DeliveryStep.of((ByteBuffer) arguments[1]) : null;
            if (step != null) {
                step.execute(machine, group, (InputContext) arguments[0], (Outputs) arguments[2]);
                return null;
            }
            try {
                return method.invoke(machine, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private final StateMachineProvider service;

    Loopback(StateMachineProvider service) {
        this.service = service;
    }

    /** For the kit's child JVMs, which call it by reflection. */
    Loopback(Class<?> hostedClass, String variant) {
        this(ServiceProvider.of(hostedClass).stream()
                .filter(provider -> provider.variant().equals(variant))
                .findFirst()
                .orElseThrow());
    }

    /** Returns the service's own machine, which this one is or wraps. It must not be of a previous build. */
    static ServiceMachine unwrap(StateMachine machine) {
        return machine instanceof ServiceMachine own
                ? own
                : (ServiceMachine) ((Interceptor) Proxy.getInvocationHandler(machine)).machine();
    }

    @Override
    public StateMachine create() {
        StateMachine machine = service.create();
        pretendToBeShard(machine);
        return (StateMachine) Proxy.newProxyInstance(
                ServiceMachine.class.getClassLoader(),
                machine.getClass().getInterfaces(),
                new Interceptor(machine, application()));
    }

    private void pretendToBeShard(StateMachine machine) {
        try {
            machine.getClass().getMethod("pretendToBeShard").invoke(machine);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "the previous build cannot send calls: class="
                            + hostedClass().getName() + ", accepted: a service whose library has shards",
                    e);
        }
    }

    @Override
    public String application() {
        return service.application();
    }

    @Override
    public String variant() {
        return service.variant();
    }

    @Override
    public int specificationVersion() {
        return service.specificationVersion();
    }

    @Override
    public int outputBytes(int version) {
        return service.outputBytes(version);
    }

    @Override
    public int requiredOutputBytes() {
        return service.requiredOutputBytes();
    }

    @Override
    public Class<?> hostedClass() {
        return service.hostedClass();
    }

    @Override
    public Duration callTimeLimit() {
        return service.callTimeLimit();
    }

    @Override
    public TextFormat textFormat() {
        return service.textFormat();
    }
}
