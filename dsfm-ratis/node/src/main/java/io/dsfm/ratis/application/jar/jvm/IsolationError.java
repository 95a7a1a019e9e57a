package io.dsfm.ratis.application.jar.jvm;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A second copy of the application's classes does not work in this JVM. It is a {@link LinkageError}, which depends on the
 * JVM, so that it stops the instance and never becomes a result.
 */
public final class IsolationError extends LinkageError {

    private static final long serialVersionUID = 1;
    private static final int CAUSES_MAX = 64;

    public IsolationError(String why, @Nullable Throwable cause) {
        super(
                "an instance cannot get its own copy of the application's classes in this JVM: " + why
                        + ". If that can succeed only once, run one instance per node, and replay one variant at a time. Unless it needs a"
                        + " port or a file, you can also give the other variants and shadows 'process: {}'",
                cause);
    }

    /** Whether a failure is such an error, or wraps one. */
    public static boolean isCauseOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(IsolationError.class::isInstance);
    }
}
