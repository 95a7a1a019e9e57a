package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.outcome.Response;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a {@link ResponseCache}. The response to an ordinary request is copied into rings of primitives, which
 * are reused. Any other response is kept as an object.
 *
 * <p>Invariants: holds the request numbers from {@code firstNumber} up to {@code nextNumber}, exclusive, each in the
 * slot at its number modulo the capacity. Copied outputs are adjacent, and end at the address {@code outputsEnd}. A byte
 * is stored at its address modulo the length of {@code outputs}. Both sizes are powers of two.
 */
final class ResponseRing {
    private static final int SLOTS_MIN = 2;
    private static final int OUTPUT_BYTES_MIN = 64;

    // The fields of one slot.
    private static final int INDEX = 0;
    private static final int SEQUENCE = 1;
    private static final int TIMESTAMP = 2;
    private static final int INPUT_DIGEST = 3;
    private static final int OUTPUT_DIGEST = 4;
    private static final int DIGEST = 5;
    private static final int ADDRESS = 6;
    private static final int LENGTH = 7;
    private static final int FIELDS = 8;

    private long[] fields = new long[SLOTS_MIN * FIELDS];
    private @Nullable Response[] objects = new Response[SLOTS_MIN];
    private byte[] outputs = new byte[OUTPUT_BYTES_MIN];
    private long firstNumber = 1;
    private long nextNumber = 1;
    private long outputsEnd;

    /** Sets the first request number of an empty ring. */
    void startAt(long number) {
        firstNumber = number;
        nextNumber = number;
    }

    void add(Response response) {
        append(response.digest(), response.output().length);
        putObject(response);
    }

    /** Copies the response to a request that was executed at the cursor. */
    void add(ReplicaCursor cursor, long inputDigest, long outputDigest, byte[] output, int length) {
        int needed = usedBytes() + length;
        if (needed > outputs.length) {
            resizeOutputs(capacityFor(needed));
        }
        long digest = Response.digest(
                nextNumber, cursor.index(), cursor.sequence(), cursor.timestampNanos(), inputDigest, outputDigest);
        int at = append(digest, length);
        fields[at + INDEX] = cursor.index();
        fields[at + SEQUENCE] = cursor.sequence();
        fields[at + TIMESTAMP] = cursor.timestampNanos();
        fields[at + INPUT_DIGEST] = inputDigest;
        fields[at + OUTPUT_DIGEST] = outputDigest;
        write(outputsEnd, output, length);
        outputsEnd += length;
    }

    /** Occupies the next slot, and returns the offset of its fields. */
    private int append(long digest, int length) {
        if (nextNumber - firstNumber == objects.length) {
            resizeSlots(2 * objects.length);
        }
        int at = slot(nextNumber++) * FIELDS;
        fields[at + DIGEST] = digest;
        fields[at + ADDRESS] = outputsEnd;
        fields[at + LENGTH] = length;
        return at;
    }

    Response get(long number) {
        Response object = objects[slot(number)];
        if (object != null) {
            return object;
        }
        return new Response(
                number,
                field(number, INDEX),
                field(number, SEQUENCE),
                field(number, TIMESTAMP),
                field(number, INPUT_DIGEST),
                field(number, OUTPUT_DIGEST),
                read(field(number, ADDRESS), outputBytes(number)));
    }

    int outputBytes(long number) {
        return (int) field(number, LENGTH);
    }

    long digest(long number) {
        return field(number, DIGEST);
    }

    /** Removes a response that is kept as an object, or returns null. It cannot be read until it is put back. */
    @Nullable
    Response takeObject(long number) {
        Response object = objects[slot(number)];
        if (object != null) {
            objects[slot(number)] = null;
        }
        return object;
    }

    void putObject(Response response) {
        objects[slot(response.requestNumber())] = response;
    }

    void truncate(long number) {
        while (nextNumber > number) {
            nextNumber--;
            outputsEnd = field(nextNumber, ADDRESS);
            objects[slot(nextNumber)] = null;
        }
    }

    /** Frees the slots below {@code number}, whose objects must have been taken. */
    void freeBelow(long number) {
        firstNumber = number;
    }

    /** Releases memory if most of it is unused. */
    void shrink() {
        int slots = capacityFor(Math.max((int) (nextNumber - firstNumber), SLOTS_MIN));
        if (2 * slots < objects.length) {
            resizeSlots(slots);
        }
        int bytes = capacityFor(Math.max(usedBytes(), OUTPUT_BYTES_MIN));
        if (2L * bytes < outputs.length) {
            resizeOutputs(bytes);
        }
    }

    private int usedBytes() {
        return firstNumber == nextNumber ? 0 : (int) (outputsEnd - field(firstNumber, ADDRESS));
    }

    private static int capacityFor(int count) {
        return Math.multiplyExact(Integer.highestOneBit(count - 1), 2);
    }

    private void resizeSlots(int slots) {
        long[] newFields = new long[slots * FIELDS];
        @Nullable Response[] newObjects = new Response[slots];
        for (long number = firstNumber; number < nextNumber; number++) {
            int to = (int) (number & slots - 1);
            System.arraycopy(fields, slot(number) * FIELDS, newFields, to * FIELDS, FIELDS);
            newObjects[to] = objects[slot(number)];
        }
        fields = newFields;
        objects = newObjects;
    }

    private void resizeOutputs(int bytes) {
        int used = usedBytes();
        byte[] content = read(outputsEnd - used, used);
        outputs = new byte[bytes];
        write(outputsEnd - used, content, used);
    }

    private void write(long address, byte[] source, int length) {
        int at = (int) (address & outputs.length - 1);
        int part = Math.min(length, outputs.length - at);
        System.arraycopy(source, 0, outputs, at, part);
        if (part < length) {
            System.arraycopy(source, part, outputs, 0, length - part);
        }
    }

    private byte[] read(long address, int length) {
        byte[] target = new byte[length];
        int at = (int) (address & outputs.length - 1);
        int part = Math.min(length, outputs.length - at);
        System.arraycopy(outputs, at, target, 0, part);
        System.arraycopy(outputs, 0, target, part, length - part);
        return target;
    }

    private long field(long number, int field) {
        return fields[slot(number) * FIELDS + field];
    }

    private int slot(long number) {
        return (int) (number & objects.length - 1);
    }
}
