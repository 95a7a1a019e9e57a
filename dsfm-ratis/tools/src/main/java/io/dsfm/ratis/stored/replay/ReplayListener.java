package io.dsfm.ratis.stored.replay;

/** Receives the progress and findings of a replay, on its thread. */
public interface ReplayListener {

    /** Receives a note for the user, such as that a damaged snapshot was skipped. */
    void onNote(String note);

    /** Called after the state is restored and the log is checked, before the first input. */
    void onStart(ReplayStart start);

    default void onDigest(DigestPoint point) {}

    /** Called after each entry. */
    default void onProgress(long index, long sequence) {}

    /** Called when the replay has completed, whether or not it found a difference. */
    default void onEnd(ReplayEnd end) {}
}
