package io.dsfm.ratis.node;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.KeptFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Freezes another machine by copying its state. It can pose as a service on the heap engine, which this module cannot depend on. */
class CopyingMachine extends ForwardingMachine implements Freezable {

    private final boolean isService;

    CopyingMachine(StateMachine machine, boolean isService) {
        super(machine);
        this.isService = isService;
    }

    static StateMachineProvider asService(StateMachineProvider provider) {
        return new ForwardingProvider(provider) {
            @Override
            public StateMachine create() {
                return new CopyingMachine(provider.create(), true);
            }
        };
    }

    @Override
    public View freeze() {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try {
            writeSnapshot(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state::writeTo;
    }

    @Override
    @SuppressWarnings("deprecation") // a service overrides the same method
    public <T> Optional<T> internalCapability(Class<T> type) {
        return isService && type == KeptFiles.class ? Optional.of(type.cast(new NoFiles())) : Optional.empty();
    }

    private static final class NoFiles implements KeptFiles {
        @Override
        public Optional<KeptFiles.View> freeze() {
            return Optional.empty();
        }

        @Override
        public void restore(InputStream description) throws IOException {
            throw new IOException("this machine keeps no files");
        }
    }
}
