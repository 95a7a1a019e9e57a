package io.dsfm.ratis.application.version;

import io.dsfm.statemachine.VersionDifference.Intent;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives what a {@link VersionPair} finds. Each {@link #onCall} is followed by one verdict: {@link #onSame},
 * {@link #onDifference}, {@link #onFallback} or {@link #onThrown}. So if the later version ends the process, the call
 * without a verdict is the cause.
 *
 * <p>Threading: one thread.
 */
public interface Verdicts {

    /**
     * An input or timer that the earlier version has executed.
     *
     * @param number the request number, or the timer id
     * @param input the payload; null for a timer
     * @param output the earlier version's encoded output
     * @param sentCalls the description of the calls that it has sent
     */
    record Call(
            long index,
            long sequence,
            long timestampNanos,
            long clientId,
            String caller,
            long number,
            @Nullable ByteBuffer input,
            byte[] output,
            byte[] sentCalls) {}

    /**
     * The earlier version continues from a snapshot.
     *
     * @param sequence the last input in the snapshot
     * @param comparedThrough the last input that was compared in an earlier run; 0 for none
     */
    void onStart(long sequence, long comparedThrough);

    /** Only the earlier version has executed this input. */
    void onSkipped(long sequence);

    /** The later version is about to execute this call. */
    void onCall(Call call);

    void onSame();

    /**
     * The later version's output differs.
     *
     * @param failure why the intent could not be determined, or an empty string
     */
    void onDifference(byte[] output, byte[] sentCalls, Intent intent, String failure);

    /** Only the later version has answered with a fallback. */
    void onFallback(Throwable cause);

    /** The later version has thrown, or its process is lost. */
    void onThrown(Throwable thrown);

    /** The later version is getting the earlier one's state. {@link #onRestored} or {@link #onStalled} follows. */
    void onRestoring();

    void onRestored();

    void onStalled(String why);
}
