package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.key.KeyStorageException;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayWatch;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.LangUtil;

/** Tells a replay that has failed because of its jar from one that has failed because of its environment. */
final class JarFailures {

    private static final int CAUSES_MAX = 64;

    /** The JDK reports these errors as plain {@link IOException}s, which is also how a state machine refuses a snapshot. */
    private static final Pattern ENVIRONMENT =
            Pattern.compile("Input/output error|Too many open files|Cannot allocate memory|"
                    + "Read-only file system|Stale file handle|" + Pattern.quote(LimitFailures.OUT_OF_MEMORY));

    private JarFailures() {}

    interface Replay<T> {
        T run() throws IOException, DamagedDataException, RestoreException;
    }

    /** Runs a replay, which fails if the state machine makes no progress for {@code timeout}. */
    static <T> T watch(Duration timeout, Replay<T> replay) throws IOException, DamagedDataException, RestoreException {
        try {
            return ReplayWatch.run(timeout, replay::run);
        } catch (TimeoutException e) {
            throw new RestoreException(
                    RestoreException.Kind.STATE_MACHINE,
                    "the state machine has made no progress for " + timeout.toSeconds() + " s",
                    e);
        } catch (ExecutionException e) {
            LangUtil.rethrowUnchecked(e.getCause());
            throw new IllegalStateException(e);
        }
    }

    static boolean isHang(RestoreException failure) {
        return failure.getCause() instanceof TimeoutException;
    }

    /** Whether the state machine has thrown, hung or computed something else, and not for lack of memory or after an I/O error. */
    static boolean isOfJar(RestoreException failure) {
        return failure.kind() != RestoreException.Kind.NOT_THERE
                && !DiskFault.isEnvironmental(failure)
                && Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .noneMatch(JarFailures::isOfEnvironment);
    }

    private static boolean isOfEnvironment(Throwable cause) {
        return cause instanceof OutOfMemoryError
                || cause instanceof IOError
                || cause instanceof UncheckedIOException
                || cause instanceof SocketException
                || cause instanceof KeyStorageException
                || ENVIRONMENT.matcher(String.valueOf(cause.getMessage())).find();
    }
}
