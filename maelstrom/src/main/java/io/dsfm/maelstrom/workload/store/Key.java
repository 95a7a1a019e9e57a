package io.dsfm.maelstrom.workload.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Identifies a register, list or number by a space (0 to 255) and a name of up to {@link #NAME_BYTES} bytes. Keys are
 * ordered by space, then by unsigned name bytes.
 *
 * @param name must not be modified
 */
public record Key(int space, byte[] name) implements Comparable<Key> {

    public static final int NAME_BYTES = 1_024;

    public Key {
        if (space < 0 || space > 255 || name.length > NAME_BYTES) {
            throw new IllegalArgumentException("invalid key: space=" + space + ", nameBytes=" + name.length
                    + ", accepted: 0 to 255, up to " + NAME_BYTES);
        }
    }

    public static Key of(int space, String name) {
        return new Key(space, name.getBytes(StandardCharsets.UTF_8));
    }

    public String text() {
        return new String(name, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Key other) {
        return space != other.space ? Integer.compare(space, other.space) : Arrays.compareUnsigned(name, other.name);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && space == key.space && Arrays.equals(name, key.name);
    }

    @Override
    public int hashCode() {
        return 31 * space + Arrays.hashCode(name);
    }

    @Override
    public String toString() {
        return space + ":" + text();
    }
}
