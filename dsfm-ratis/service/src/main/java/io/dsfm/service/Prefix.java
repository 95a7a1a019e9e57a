package io.dsfm.service;

import java.util.List;

/**
 * The start of a key, which selects rows in {@link Table#scan(Prefix)}. Create one with {@link Pair#prefix},
 * {@link Triple#prefix(Object)} or {@link #of}.
 *
 * @param <K> the key type
 */
@SuppressWarnings("UnusedTypeParameter") // K lets the compiler match a prefix to a table.
public final class Prefix<K> {

    private final List<Object> parts;

    Prefix(List<Object> parts) {
        this.parts = parts;
    }

    /** Selects the string keys that start with this text. */
    public static Prefix<String> of(String text) {
        return new Prefix<>(List.of(text));
    }

    List<Object> parts() {
        return parts;
    }

    @Override
    public String toString() {
        return "Prefix" + parts;
    }
}
