package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Wraps a machine of an {@link OnDiskProvider}, and owns its directory. To reopen a checkpoint, it replaces both. The wrapper is
 * a proxy, so that it has exactly the capabilities of the machine.
 *
 * <p>Threading: as for a state machine.
 */
public final class OnDiskMachine implements InvocationHandler {
    private final OnDiskProvider provider;
    private final Map<String, String> settings;
    private final MachineDirectories.Source directories = MachineDirectories.current();

    private volatile Opened opened;
    private int activeVersion;

    /** Puts files into an empty directory. */
    interface Contents {
        void copyTo(Path directory) throws IOException;
    }

    private OnDiskMachine(OnDiskProvider provider, Map<String, String> settings) throws IOException {
        this.provider = provider;
        this.settings = settings;
        this.activeVersion = provider.specificationVersion();
        this.opened = open(directory -> {});
    }

    /** Creates a machine in a new directory. Throws {@link IOError} if that fails. */
    public static StateMachine create(OnDiskProvider provider, Map<String, String> settings) {
        OnDiskMachine handler;
        try {
            handler = new OnDiskMachine(provider, settings);
        } catch (IOException e) {
            throw new IOError(e);
        }
        Class<?>[] types = Stream.concat(
                        Stream.<Class<?>>of(StateMachine.class, AutoCloseable.class),
                        Stream.<Class<?>>of(Revertible.class, Freezable.class)
                                .filter(type -> type.isInstance(handler.machine())))
                .toArray(Class<?>[]::new);
        return (StateMachine) Proxy.newProxyInstance(StateMachine.class.getClassLoader(), types, handler);
    }

    /** Returns the application's own machine, which is the argument unless that is a wrapper. */
    public static StateMachine unwrap(StateMachine any) {
        return Proxy.isProxyClass(any.getClass()) && Proxy.getInvocationHandler(any) instanceof OnDiskMachine wrapper
                ? wrapper.machine()
                : any;
    }

    StateMachine machine() {
        return opened.machine;
    }

    Path directory() {
        return opened.directory.path();
    }

    MachineDirectories.Source directories() {
        return directories;
    }

    private Opened open(Contents contents) throws IOException {
        MachineDirectories.Directory directory = directories.create();
        Opened next = null;
        try {
            contents.copyTo(directory.path());
            StateMachine machine = provider.create(settings, directory.path());
            next = new Opened(Objects.requireNonNull(machine, "create() returned null"), directory);
            return next;
        } finally {
            if (next == null) {
                directory.close();
            }
        }
    }

    /** Continues with a new machine on other files. After a failure, the wrapper may only be closed. */
    void reopen(Contents contents) throws IOException {
        opened.close(); // first, because the machines may share something else
        opened = open(contents);
        if (activeVersion != provider.specificationVersion()) {
            machine().onActiveVersion(activeVersion);
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "freeze" -> opened.freeze();
            case "internalCapability" ->
                arguments[0] == KeptFiles.class && machine() instanceof Checkpointable
                        ? Optional.of(new CheckpointFiles(this))
                        : Optional.empty();
            case "close" -> {
                opened.close();
                yield null;
            }
            case "onActiveVersion" -> {
                activeVersion = (Integer) arguments[0];
                yield forward(method, arguments);
            }
            default -> forward(method, arguments);
        };
    }

    private Object forward(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(machine(), arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** A machine and its directory. Both last until the last view is released, since a closed native store can crash its reader. */
    private static final class Opened {
        private final StateMachine machine;
        private final MachineDirectories.Directory directory;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        /** The views, and the wrapper until it is closed. */
        private final AtomicInteger users = new AtomicInteger(1);

        Opened(StateMachine machine, MachineDirectories.Directory directory) {
            this.machine = machine;
            this.directory = directory;
        }

        Freezable.View freeze() {
            Freezable.View view = Objects.requireNonNull(((Freezable) machine).freeze(), "freeze() returned null");
            users.incrementAndGet();
            return new Freezable.View() {
                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    view.writeSnapshot(out);
                }

                @Override
                public void release() {
                    try {
                        view.release();
                    } finally {
                        onUserGone();
                    }
                }
            };
        }

        void close() {
            if (!isClosed.getAndSet(true)) {
                onUserGone();
            }
        }

        private void onUserGone() {
            if (users.decrementAndGet() > 0) {
                return;
            }
            try (directory) {
                if (machine instanceof AutoCloseable closeable) {
                    closeable.close();
                }
            } catch (Exception e) {
                throw new IllegalStateException(
                        "cannot close the machine: directory=" + directory.path() + ", " + e, e);
            }
        }
    }
}
