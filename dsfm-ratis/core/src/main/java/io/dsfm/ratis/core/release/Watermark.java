package io.dsfm.ratis.core.release;

/**
 * The last result released as final ({@code committed} or {@code covered}). A new leader must have executed it.
 *
 * @param term the term of the leader that released it; at least the term of its entry
 * @param index the index of its entry, or 0
 * @param sequence its sequence, or 0
 */
public record Watermark(long term, long index, long sequence) {

    /** No result has been released. */
    public static final Watermark NONE = new Watermark(0, 0, 0);

    public boolean isAbove(Watermark other) {
        return index > other.index || index == other.index && sequence > other.sequence;
    }
}
