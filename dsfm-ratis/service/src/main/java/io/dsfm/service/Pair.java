package io.dsfm.service;

import java.util.List;
import java.util.Objects;

/**
 * A key of two parts, ordered by the first part and then by the second.
 *
 * @param <A> the type of the first part
 * @param <B> the type of the second part
 * @see Keys#tuple(Keys, Keys)
 */
public record Pair<A, B>(A first, B second) {

    /** Rejects null parts. */
    public Pair {
        Objects.requireNonNull(first, "the first part of a key is null");
        Objects.requireNonNull(second, "the second part of a key is null");
    }

    /** Returns the key with these parts. */
    public static <A, B> Pair<A, B> of(A first, B second) {
        return new Pair<>(first, second);
    }

    /** Selects the keys with this first part. */
    public static <A, B> Prefix<Pair<A, B>> prefix(A first) {
        return new Prefix<>(List.of(first));
    }
}
