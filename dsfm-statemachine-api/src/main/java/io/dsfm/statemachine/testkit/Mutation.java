package io.dsfm.statemachine.testkit;

import java.util.Arrays;

/** A way to corrupt an input, to test how a variant handles malformed bytes. */
enum Mutation {
    NONE("as given"),
    CUT("truncated"),
    PADDED("padded"),
    /** One to three bits are flipped. */
    FLIPPED("bit-flipped"),
    RANDOM("random bytes"),
    /** A part of the input is made very long; applied only by {@link ExtremeInputs}. */
    STRETCHED("lengthened");

    private static final Mutation[] ANY = {CUT, PADDED, FLIPPED, RANDOM};
    private static final int MAX_PADDING = 16;
    private static final int MAX_RANDOM = 64;

    private final String text;

    Mutation(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    /** Picks a mutation that applies to any input. */
    static Mutation any(SeededRandom random) {
        return ANY[random.below(ANY.length)];
    }

    /** Returns a mutated copy of {@code bytes}. */
    byte[] apply(byte[] bytes, SeededRandom random) {
        return switch (this) {
            case NONE, STRETCHED -> bytes;
            case CUT -> bytes.length == 0 ? bytes : Arrays.copyOf(bytes, random.below(bytes.length));
            case PADDED -> padded(bytes, random);
            case FLIPPED -> flipped(bytes, random);
            case RANDOM -> random.bytes(random.below(MAX_RANDOM));
        };
    }

    private static byte[] padded(byte[] bytes, SeededRandom random) {
        byte[] more = random.chance(1, 2)
                ? new byte[1 + random.below(MAX_PADDING)]
                : random.bytes(1 + random.below(MAX_PADDING));
        byte[] result = Arrays.copyOf(bytes, bytes.length + more.length);
        System.arraycopy(more, 0, result, bytes.length, more.length);
        return result;
    }

    private static byte[] flipped(byte[] bytes, SeededRandom random) {
        byte[] result = bytes.clone();
        for (int bits = 1 + random.below(3); bits > 0 && result.length > 0; bits--) {
            int bit = random.below(8 * result.length);
            result[bit / 8] ^= (byte) (1 << bit % 8);
        }
        return result;
    }
}
