package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks the calls that a limit has failed in an offline replay, until a checkpoint confirms that they failed in the group
 * too. Unlike a handler's exception, a limit depends on the JVM, so the group may have acknowledged such a call. A failure
 * that the log records is not tracked.
 *
 * <p>Threading: one thread.
 */
public final class LimitFailures {

    /** The system property with the last sequence up to which the operator accepts unconfirmed failures. */
    public static final String ACCEPT_PROPERTY = "dsfm.accept-failures-through";

    /** Starts the advice after a lack of memory. */
    public static final String OUT_OF_MEMORY = "this JVM ran out of memory";

    private static final int CAUSES_MAX = 64;

    /** Descriptions by sequence. Only the failures since the last checkpoint are kept. */
    private final NavigableMap<Long, String> unconfirmed = new TreeMap<>();

    /** Returns the remedy, as the end of a message, if the JVM ran out of heap or stack. Otherwise it is empty. */
    public static String advice(Throwable thrown) {
        return exhaustion(thrown).map(remedy -> "; " + remedy).orElse("");
    }

    private static Optional<String> exhaustion(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(cause -> cause instanceof OutOfMemoryError || isOverflow(cause))
                .findFirst()
                .map(cause -> cause instanceof OutOfMemoryError
                        ? OUT_OF_MEMORY + ", so retry with more heap (-Xmx in DSFM_JAVA_OPTS)"
                        : "this JVM ran out of stack, so retry with a larger stack (-Xss in DSFM_JAVA_OPTS)");
    }

    /** Of an overflow in a class initializer, the JVM keeps only the name. */
    private static boolean isOverflow(Throwable cause) {
        return cause instanceof StackOverflowError
                || cause instanceof ExceptionInInitializerError
                        && String.valueOf(cause.getMessage()).contains("StackOverflowError");
    }

    /** Records the outcome that the replica is delivering. */
    public void onOutcome(Outcome outcome, Replica replica) {
        if (outcome.isFallback()) {
            onFallback(replica.sequence(), replica.fallbackCause());
        }
    }

    public void onFallback(long sequence, Throwable cause) {
        OlderBudgets.describe(cause)
                .or(() -> exhaustion(cause))
                .ifPresent(description -> unconfirmed.put(sequence, description));
    }

    /** The outputs through this sequence match a checkpoint. */
    public void onChecked(long sequence) {
        unconfirmed.headMap(sequence, true).clear();
    }

    /** Returns the likely cause of a difference at or before a sequence, if a limit has failed a call by then. */
    public Optional<String> suspect(long sequence) {
        return Optional.ofNullable(unconfirmed.headMap(sequence, true).firstEntry())
                .map(first -> "a limit failed the call with sequence " + first.getKey() + " in this replay: "
                        + first.getValue());
    }

    /**
     * Returns why the replay's result must not be used; empty if every failure is confirmed or accepted.
     *
     * @param stopOption the option that ends the command at a sequence; empty if there is none
     */
    public Optional<String> refusal(String stopOption) {
        String accepted = System.getProperty(ACCEPT_PROPERTY, "0");
        if (!accepted.matches("[0-9]{1,18}")) {
            return suspect(Long.MAX_VALUE)
                    .map(suspect ->
                            suspect + "\n-D" + ACCEPT_PROPERTY + ": found '" + accepted + "'; accepted: a sequence");
        }
        NavigableMap<Long, String> open = unconfirmed.tailMap(Long.parseLong(accepted), false);
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String stop = stopOption.isEmpty() || open.firstKey() == 1
                ? ""
                : "\nto leave out this call and all later ones, use " + stopOption + " " + (open.firstKey() - 1);
        return Optional.of(
                "a limit failed a call in this replay, and no checkpoint shows whether the group acknowledged it:"
                        + " sequence=" + open.firstKey() + ", calls=" + open.size() + ", lastSequence=" + open.lastKey()
                        + "\n"
                        + open.firstEntry().getValue() + "\nif these calls failed in the group too, add -D"
                        + ACCEPT_PROPERTY + "="
                        + open.lastKey() + " to DSFM_JAVA_OPTS" + stop);
    }
}
