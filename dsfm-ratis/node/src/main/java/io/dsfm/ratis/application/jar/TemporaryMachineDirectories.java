package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.statemachine.internal.MachineDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The directories of on-disk machines that belong to no node's instance, as in a command, a shadow or a host process. They are deleted
 * at exit, or after a crash by the next process.
 *
 * <p>Threading: thread-safe.
 */
final class TemporaryMachineDirectories implements MachineDirectories.Source {
    private static final TemporaryMachineDirectories INSTANCE = new TemporaryMachineDirectories();

    private final Set<TemporaryDirectory> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasHook = new AtomicBoolean();

    private TemporaryMachineDirectories() {}

    static void install() {
        MachineDirectories.useByDefault(INSTANCE);
    }

    @Override
    public MachineDirectories.Directory create() throws IOException {
        if (!hasHook.getAndSet(true)) {
            Runtime.getRuntime().addShutdownHook(new Thread(this::deleteAll, "delete-machines"));
        }
        TemporaryDirectory directory = TemporaryDirectory.create("machine");
        open.add(directory);
        return new MachineDirectories.Directory(directory.path(), () -> {
            if (open.remove(directory)) {
                directory.close();
            }
        });
    }

    private void deleteAll() {
        for (TemporaryDirectory directory : open) {
            try {
                directory.close();
            } catch (IOException | UncheckedIOException e) {
                // Its store is still writing. The next process deletes the rest.
            }
        }
    }
}
