package io.dsfm.statemachine.testkit;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates inputs of extreme lengths, with frequent snapshots. This catches a state machine that accepts a value that
 * its snapshot format cannot hold, such as a string too long for {@code writeUTF}. A well-formed input is lengthened at
 * its end, and after anything that looks like a length field; that field is updated to match.
 */
final class ExtremeInputs {

    /** A node's default limit on the size of an input. */
    private static final int LONGEST = 64 << 10;

    /** Lengths that overflow a signed or unsigned length field of one or two bytes. */
    private static final int[] LENGTHS = {150, 300, 32_768, LONGEST};

    /** Filler bytes: ASCII letters, invalid UTF-8, zeros, and two-byte UTF-8 letters. */
    private static final byte[][] FILLS = {{'a'}, {(byte) 0xff}, {0}, {(byte) 0xc3, (byte) 0xa9}};

    private static final int ROUNDS = 2 * LENGTHS.length * FILLS.length;

    private final int longest;
    private final SeededRandom random;
    private final List<Step> steps = new ArrayList<>();
    private long clientId = 1;

    private ExtremeInputs(int longest, SeededRandom random) {
        this.longest = longest;
        this.random = random;
    }

    /**
     * Returns steps that start from the initial state.
     *
     * @param outputBytes the output limit for one input; inputs stay well below it, so that a variant can echo them
     */
    static List<Step> steps(StepSource.Plan plan, int outputBytes) {
        // Offset the seed, so that these random numbers do not overlap with the plan's.
        ExtremeInputs odd =
                new ExtremeInputs(Math.min(LONGEST, outputBytes / 4), new SeededRandom(plan.seed() + (1L << 42)));
        odd.addShortest();
        InputSource source = plan.inputs().get();
        SeededRandom sourceRandom = new SeededRandom(plan.seed());
        for (int round = 0; round < ROUNDS; round++) {
            source.onTime(InputSource.START_NANOS + odd.steps.size() * Step.When.NEXT.nanos());
            byte[] bytes = source.next(sourceRandom);
            if (bytes == null) {
                break;
            }
            bytes = bytes.clone(); // the source may reuse its array
            odd.clientId = source.clientId(sourceRandom);
            odd.add(bytes, Mutation.NONE);
            odd.addLong(bytes, LENGTHS[round % LENGTHS.length], FILLS[round / LENGTHS.length % FILLS.length]);
        }
        return odd.steps;
    }

    private void addShortest() {
        add(new byte[0], Mutation.CUT);
        for (int value : new int[] {0, 1, 0x7f, 0xff}) {
            add(new byte[] {(byte) value}, Mutation.RANDOM);
        }
        steps.add(new Step.Snapshot(false, 1));
    }

    private void addLong(byte[] bytes, int length, byte[] fill) {
        int more = Math.min(length, longest - bytes.length);
        if (more > 0) {
            add(inserted(bytes, bytes.length, more, fill), Mutation.STRETCHED);
            List<LengthField> inside = lengthFields(bytes, more);
            if (!inside.isEmpty()) {
                add(inside.get(random.below(inside.size())).stretched(bytes, fill), Mutation.STRETCHED);
            }
        }
        steps.add(new Step.Snapshot(random.chance(1, 2), 1));
    }

    private void add(byte[] bytes, Mutation kind) {
        steps.add(new Step.Input(Step.When.NEXT, clientId, bytes, kind));
    }

    /** One, two or four bytes that could be the big-endian length of the data after them, and how much it can grow. */
    private record LengthField(int at, int width, int length, int added) {

        byte[] stretched(byte[] bytes, byte[] fill) {
            byte[] longer = inserted(bytes, at + width + length, added, fill);
            for (int i = 0; i < width; i++) {
                longer[at + i] = (byte) ((length + added) >>> 8 * (width - 1 - i));
            }
            return longer;
        }
    }

    /** All possible length fields; in text, almost every byte qualifies. */
    private static List<LengthField> lengthFields(byte[] bytes, int more) {
        List<LengthField> fields = new ArrayList<>();
        for (int width = 1; width <= 4; width *= 2) {
            for (int at = 0; at + width < bytes.length; at++) {
                long length = new BigInteger(1, bytes, at, width).longValue();
                int added = (int) Math.min(more, (1L << 8 * width) - 1 - length);
                if (length > 0 && at + width + length <= bytes.length && added > 0) {
                    fields.add(new LengthField(at, width, (int) length, added));
                }
            }
        }
        return fields;
    }

    private static byte[] inserted(byte[] bytes, int at, int count, byte[] fill) {
        ByteBuffer result = ByteBuffer.allocate(bytes.length + count).put(bytes, 0, at);
        for (int i = 0; i < count; i++) {
            result.put(fill[i % fill.length]);
        }
        return result.put(bytes, at, bytes.length - at).array();
    }
}
