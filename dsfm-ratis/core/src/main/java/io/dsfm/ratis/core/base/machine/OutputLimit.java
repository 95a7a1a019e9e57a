package io.dsfm.ratis.core.base.machine;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The limit on one call's output. Once the group's limit is in the log, it is the same in every execution of that call, so a
 * state machine may see it and recover from exceeding it. Before that, it is each node's own, and no result may depend on it.
 *
 * @param groupBytes the logged limit, or else this node's {@code limits.output-bytes}
 * @param isLogged whether {@code groupBytes} is from the log
 * @param declaredBytes what the active version needs
 * @param isLifted whether the group has decided to let this call exceed the limit, because it could not continue otherwise
 */
public record OutputLimit(int groupBytes, boolean isLogged, int declaredBytes, boolean isLifted) {

    /** No configuration or declaration allows more. */
    public static final int BYTES_MAX = 16 << 20;

    /** Stands for the limit in a log that has none. Replays depend on it, so it must not follow the configuration's default. */
    private static final int UNLOGGED_BYTES = 256 << 10;

    /** How many outputs of a declared size the buffers for one client hold. */
    private static final int BUFFERED_OUTPUTS = 8;

    private static final String EXCEEDED = "too many bytes of output for one input: bytes=";
    private static final String ACCEPTED = ", accepted: up to limits.output-bytes=";
    private static final String REFUSED_FALLBACK =
            "a fallback cannot replace an oversized output until every member runs dsfm 1.2 or later, and the limit is logged: ";
    private static final Pattern MESSAGE = Pattern.compile(EXCEEDED + "\\d+" + ACCEPTED + "(\\d{1,9})");

    /** Returns a node's own limit. */
    public static OutputLimit configured(int bytes) {
        return new OutputLimit(bytes, false, 0, false);
    }

    /** Returns the limit for the same call under a version that declares {@code bytes}. */
    public OutputLimit declaring(int bytes) {
        return new OutputLimit(groupBytes, isLogged, bytes, isLifted);
    }

    /**
     * Returns the least size of a buffer for one client's results, or 0 for any. An operator who raises the limit also sizes
     * those buffers, but nobody does for a version that raises it by its declaration.
     */
    public static int bufferBytesMin(int configuredBytes, int declaredBytes) {
        return declaredBytes > configuredBytes ? BUFFERED_OUTPUTS * Math.min(declaredBytes, BYTES_MAX) : 0;
    }

    /** Returns the size above which the output is refused. */
    public int bytesMax() {
        return isLifted ? BYTES_MAX : Math.min(Math.max(groupBytes, declaredBytes), BYTES_MAX);
    }

    /** Returns the room that the state machine is told about. It depends on the log and the version alone. */
    public int visibleBytes() {
        return Math.min(Math.max(isLogged ? groupBytes : UNLOGGED_BYTES, declaredBytes), BYTES_MAX);
    }

    /** Returns the exception for an output of this size. */
    public IllegalStateException exceededBy(long bytes) {
        return new IllegalStateException(EXCEEDED + bytes + ACCEPTED + bytesMax());
    }

    /** Returns the exception for a fallback that would depend on a limit which is not logged. */
    public static IllegalStateException refusedFallback(RuntimeException overflow) {
        return new IllegalStateException(REFUSED_FALLBACK + overflow.getMessage(), overflow);
    }

    /** Whether a failure is a {@link #refusedFallback}, possibly from a host process. */
    public static boolean isRefusedFallback(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(REFUSED_FALLBACK);
    }

    /**
     * Returns the limit that a failed call has exceeded, or 0 if it has failed for another reason. It reads the message, which
     * is all that arrives from a host process.
     */
    public static int exceededIn(Throwable failure) {
        Matcher message = MESSAGE.matcher(String.valueOf(failure.getMessage()));
        if (message.find()) {
            return Integer.parseInt(message.group(1));
        }
        return Arrays.stream(failure.getSuppressed())
                .mapToInt(OutputLimit::exceededIn)
                .max()
                .orElse(0);
    }
}
