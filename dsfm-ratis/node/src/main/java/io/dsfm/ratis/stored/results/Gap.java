package io.dsfm.ratis.stored.results;

/** Consecutive results that are missing from the disk. Both sequences are inclusive. */
public record Gap(long first, long last) {

    boolean contains(long sequence) {
        return first <= sequence && sequence <= last;
    }

    public boolean contains(Gap other) {
        return first <= other.first && other.last <= last;
    }

    @Override
    public String toString() {
        return first + " to " + last;
    }
}
