package io.dsfm.ratis.application.jar;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Sets the thread's context class loader for the duration of a call into a variant's jar. Libraries use that loader to
 * find services, classes and resources.
 *
 * <p>Threading: stateless.
 */
record ContextLoader(ClassLoader loader) {

    @FunctionalInterface
    interface Call<T, E extends Exception> {
        T run() throws E;
    }

    @FunctionalInterface
    interface Action<E extends Exception> {
        void run() throws E;
    }

    /** Sets the loader, and returns the one to pass to {@link #leave}. */
    @Nullable
    ClassLoader enter() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        return before;
    }

    void leave(@Nullable ClassLoader before) {
        Thread.currentThread().setContextClassLoader(before);
    }

    <T, E extends Exception> T call(Call<T, E> call) throws E {
        ClassLoader before = enter();
        try {
            return call.run();
        } finally {
            leave(before);
        }
    }

    /** Returns a proxy that makes every call with this loader. It uses reflection, so it is not for the request path. */
    <T> T wrap(Class<T> type, T target) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return method.getName().equals("equals")
                        ? proxy == arguments[0]
                        : call(() -> method.invoke(target, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    <E extends Exception> void run(Action<E> action) throws E {
        ClassLoader before = enter();
        try {
            action.run();
        } finally {
            leave(before);
        }
    }
}
