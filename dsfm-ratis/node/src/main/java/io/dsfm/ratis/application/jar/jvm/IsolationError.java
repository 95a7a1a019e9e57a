package io.dsfm.ratis.application.jar.jvm;

import org.jspecify.annotations.Nullable;

/**
 * A second copy of the application's classes does not work in this JVM. It is a {@link LinkageError}, which depends on the
 * JVM, so that it stops the instance and never becomes a result.
 */
public final class IsolationError extends LinkageError {

    private static final long serialVersionUID = 1;

    public IsolationError(String why, @Nullable Throwable cause) {
        super(
                "an instance cannot get its own copy of the application's classes in this JVM: " + why
                        + ". If a class can be initialized only once per JVM, run one instance per JVM: give the other"
                        + " variants and shadows 'process: {}', or put them on other nodes, and replay one variant at a time",
                cause);
    }
}
