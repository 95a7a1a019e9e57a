package io.dsfm.ratis.jar;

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

    <T, E extends Exception> T call(Call<T, E> call) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return call.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    <E extends Exception> void run(Action<E> action) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            action.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
