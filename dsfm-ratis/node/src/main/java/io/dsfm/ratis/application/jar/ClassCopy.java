package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.application.jar.jvm.Registries;
import io.dsfm.statemachine.StateMachineProvider;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A build's classes in one class loader, and so one set of their static fields. It is in use while a {@link MachineSource}
 * holds it or one of its machines is open. No other source can take it meanwhile.
 *
 * <p>Threading: thread-safe.
 */
final class ClassCopy {

    /** How a singleton that is created on first use fails if another copy has created its own. */
    private static final Set<String> CLASHES = Set.of(
            "java.net.BindException",
            "java.nio.channels.OverlappingFileLockException",
            "javax.management.InstanceAlreadyExistsException");

    private static final int CAUSES_MAX = 64;

    private final ContextLoader context;
    private final Registries registries;
    private final ClassCopies siblings;
    private final AtomicInteger uses = new AtomicInteger();
    private final Queue<Class<?>> threadLocalUsers = new ConcurrentLinkedQueue<>();
    private volatile boolean isRetired;
    private volatile boolean hasRun;
    private volatile boolean usesJdbc;
    private volatile @Nullable Long lastDigest;
    private volatile @Nullable List<StateMachineProvider> providers;

    ClassCopy(ClassLoader loader, Registries registries, ClassCopies siblings) {
        this.context = new ContextLoader(loader);
        this.registries = registries;
        this.siblings = siblings;
    }

    ContextLoader context() {
        return context;
    }

    Registries registries() {
        return registries;
    }

    /** Notes a class that has its own static fields in this copy. */
    void onDefined(Class<?> type, byte[] classFile) {
        registries.providers().onDefined(type);
        if (new String(classFile, StandardCharsets.ISO_8859_1).contains("ThreadLocal;")) {
            threadLocalUsers.add(type);
        }
        if (Arrays.stream(type.getInterfaces()).anyMatch(each -> each.getName().equals("java.sql.Driver"))) {
            usesJdbc = true;
        }
    }

    /** Instantiates all the build's providers, as the original did, because one may set up a library for the others. */
    List<StateMachineProvider> providers() {
        List<StateMachineProvider> known = providers;
        if (known == null) {
            ClassLoader loader = context.loader();
            List<StateMachineProvider> listed = ServiceLoader.load(StateMachineProvider.class, loader).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
            known = Stream.concat(listed.stream(), VariantSources.variants(loader).stream())
                    .toList();
            providers = known;
        }
        return known;
    }

    /** Loads and links the classes with the names that another build has loaded. Initializes none. */
    void preloadLike(BuildLoader other) {
        for (String name : other.definedNames()) {
            try {
                // Reflection links a class, which includes its verification.
                Class<?> loaded = Class.forName(name, false, context.loader());
                Constructor<?>[] unused = loaded.getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError e) {
                // This build does not have the class, or lacks an optional dependency of it.
            }
        }
    }

    /** Takes the copy if it is not in use. */
    boolean tryTake() {
        boolean isTaken = uses.compareAndSet(0, 1);
        if (isTaken) {
            isRetired = false;
        }
        return isTaken;
    }

    boolean isInUse() {
        return uses.get() > 0;
    }

    /** Whether anything but its one holder uses the copy, such as an open machine. */
    boolean isShared() {
        return uses.get() > 1;
    }

    /** Whether a machine has executed or restored anything since the copy was last found free of {@link Leftovers}. */
    boolean hasRun() {
        return hasRun;
    }

    /** Whether the copy has defined a JDBC driver, which may keep a database in its static fields. */
    boolean usesJdbc() {
        return usesJdbc;
    }

    /** The digest with which the last machine was closed, or null if it was not {@linkplain JarMachine#recordLastDigest recorded}. */
    @Nullable
    Long lastDigest() {
        return lastDigest;
    }

    void onClosing(@Nullable Long digest) {
        lastDigest = digest;
    }

    void onRestoring() {
        hasRun = true;
    }

    void onExecuting() {
        hasRun = true;
        siblings.onExecuted();
    }

    void onClean() {
        hasRun = false;
    }

    void retain() {
        uses.incrementAndGet();
    }

    void release() {
        if (isRetired && uses.get() == 1) {
            context.run(this::removeThreadLocals);
        }
        uses.decrementAndGet();
    }

    /** Notes that the instance has switched to another build. */
    void retire() {
        isRetired = true;
    }

    /** Throws an {@link IsolationError} if the call that has just ended may have used another copy's classes. */
    void requireIsolated() {
        if (siblings.mayConfuseProviders()) {
            registries.providers().requireRouted();
        }
    }

    /** Throws an {@link IsolationError}, which has the remedy, if another copy is the likely cause of a failure. */
    void throwIfClash(Throwable failure) {
        if (!siblings.areSeveral() || failure instanceof IsolationError || failure instanceof VirtualMachineError) {
            return;
        }
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (CLASHES.contains(cause.getClass().getName())) {
                throw new IsolationError("it needs something that is already taken: " + cause, failure);
            }
            for (StackTraceElement frame : cause.getStackTrace()) {
                if (failure instanceof Error && frame.getMethodName().equals("<clinit>")) {
                    throw new IsolationError(
                            "the static initializer of " + frame.getClassName() + " threw " + cause, failure);
                }
            }
            cause = cause.getCause();
        }
    }

    /**
     * Removes the current thread's values of all static {@link ThreadLocal}s. The thread then runs the next build,
     * and a value would keep this loader reachable through its class.
     */
    private void removeThreadLocals() {
        for (Class<?> type : threadLocalUsers) {
            try {
                for (Field field : type.getDeclaredFields()) {
                    if (Modifier.isStatic(field.getModifiers())
                            && ThreadLocal.class.isAssignableFrom(field.getType())) {
                        field.setAccessible(true);
                        if (field.get(null) instanceof ThreadLocal<?> local) {
                            local.remove();
                        }
                    }
                }
            } catch (IllegalAccessException | LinkageError e) {
                // The class lacks an optional dependency, or its initializer has failed.
            }
        }
    }
}
