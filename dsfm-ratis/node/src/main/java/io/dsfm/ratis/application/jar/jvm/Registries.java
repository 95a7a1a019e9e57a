package io.dsfm.ratis.application.jar.jvm;

import java.util.Objects;
import javax.management.MBeanServer;
import org.jspecify.annotations.Nullable;

/**
 * One class loader's view of the JVM's registries.
 *
 * <p>Threading: thread-safe.
 */
public final class Registries {

    /** A class loader that has such a view. */
    public interface Owner {
        Registries registries();
    }

    /** Identifies the loaders that define the same classes, without keeping one of them reachable. */
    private final Object family;

    private final SecurityProviders providers;
    private @Nullable MBeanServer mbeans;

    public Registries(ClassLoader loader) {
        this(loader, new Object());
    }

    private Registries(ClassLoader loader, Object family) {
        this.family = family;
        this.providers = new SecurityProviders(loader);
    }

    /** Returns the view of a loader that defines the same classes again. */
    public Registries forCopy(ClassLoader copy) {
        return new Registries(copy, family);
    }

    /** Returns the view of a loader or its nearest ancestor, or null if the loader is not an application's. */
    public static @Nullable Registries of(@Nullable ClassLoader loader) {
        for (ClassLoader each = loader; each != null; each = each.getParent()) {
            if (each instanceof Owner owner) {
                return owner.registries();
            }
        }
        return null;
    }

    /** Returns the view of the application code that is calling, or null if none is. */
    static @Nullable Registries ofCaller() {
        Registries ofThread = of(Thread.currentThread().getContextClassLoader());
        if (ofThread != null) {
            return ofThread;
        }
        // The threads of a parallel stream have the JVM's context class loader.
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.map(frame -> of(frame.getDeclaringClass().getClassLoader()))
                        .filter(Objects::nonNull)
                        .findFirst())
                .orElse(null);
    }

    public SecurityProviders providers() {
        return providers;
    }

    public synchronized MBeanServer mbeans() {
        if (mbeans == null) {
            mbeans = MBeanNames.newView(family);
        }
        return mbeans;
    }
}
