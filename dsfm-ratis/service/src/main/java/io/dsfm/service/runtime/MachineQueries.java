package io.dsfm.service.runtime;

import io.dsfm.statemachine.internal.FrozenQueries;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Gives a node frozen views on which to run a machine's long queries.
 *
 * <p>Older nodes lack this interface. Only this class may name it, and only {@link #find} leads here.
 */
final class MachineQueries implements FrozenQueries {

    private final ServiceMachine machine;

    private MachineQueries(ServiceMachine machine) {
        this.machine = machine;
    }

    /** Returns the machine's frozen queries if {@code type} is their interface. */
    static <T> Optional<T> find(ServiceMachine machine, Class<T> type) {
        return type == FrozenQueries.class ? Optional.of(type.cast(new MachineQueries(machine))) : Optional.empty();
    }

    @Override
    public View freeze() {
        return new Frozen(machine.freezeForQuery(), Thread.currentThread().getContextClassLoader());
    }

    /** {@code loader} is the context class loader that the node gives to every call of the machine. */
    private record Frozen(FrozenService service, ClassLoader loader) implements View {

        @Override
        public byte[] query(String caller, ByteBuffer query) {
            Thread thread = Thread.currentThread();
            ClassLoader before = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            try {
                return service.query(caller, query);
            } finally {
                thread.setContextClassLoader(before);
            }
        }

        @Override
        public boolean watch() {
            return service.watch();
        }

        @Override
        public void abort() {
            service.abort();
        }

        @Override
        public void cancel() {
            service.cancel();
        }

        @Override
        public void release() {
            service.close();
        }
    }
}
