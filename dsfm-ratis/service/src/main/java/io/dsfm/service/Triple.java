package io.dsfm.service;

import java.util.List;
import java.util.Objects;

/**
 * A key of three parts, ordered by the first part, then by the second, then by the third.
 *
 * @param <A> the type of the first part
 * @param <B> the type of the second part
 * @param <C> the type of the third part
 * @see Keys#tuple(Keys, Keys, Keys)
 */
public record Triple<A, B, C>(A first, B second, C third) {

    /** Rejects null parts. */
    public Triple {
        Objects.requireNonNull(first, "the first part of a key is null");
        Objects.requireNonNull(second, "the second part of a key is null");
        Objects.requireNonNull(third, "the third part of a key is null");
    }

    /** Returns the key with these parts. */
    public static <A, B, C> Triple<A, B, C> of(A first, B second, C third) {
        return new Triple<>(first, second, third);
    }

    /** Selects the keys with this first part. */
    public static <A, B, C> Prefix<Triple<A, B, C>> prefix(A first) {
        return new Prefix<>(List.of(first));
    }

    /** Selects the keys with these first two parts. */
    public static <A, B, C> Prefix<Triple<A, B, C>> prefix(A first, B second) {
        return new Prefix<>(List.of(first, second));
    }
}
