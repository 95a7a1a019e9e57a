package com.example.rocks;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The rules of the key-value store, whatever holds its rows. A reply is a status code. So is an answer, followed by the value if
 * there is one. A snapshot has the rows in unsigned order of their keys, and ends with a zero byte.
 */
abstract class Store implements StateMachine {

    static final byte OK = 0;
    static final byte MALFORMED = 1;
    static final byte NOT_FOUND = 2;
    static final byte MISMATCH = 3;

    /** The sum of the rows' digests. It is updated with every change, so that {@link #digest} never scans. */
    long digest;

    /** Returns null if there is no such key. */
    abstract byte[] get(byte[] key);

    abstract void put(byte[] key, byte[] value);

    abstract void clear();

    @Override
    public final void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        Command command = Command.read(input);
        outputs.reply(new byte[] {command == null ? MALFORMED : apply(command)});
    }

    private byte apply(Command command) {
        byte[] old = get(command.key());
        if (command.expected() != null && !Arrays.equals(command.expected(), old)) {
            return old == null ? NOT_FOUND : MISMATCH;
        }
        if (old != null) {
            digest -= digestOf(command.key(), old);
        }
        add(command.key(), command.value());
        return OK;
    }

    private void add(byte[] key, byte[] value) {
        put(key, value);
        digest += digestOf(key, value);
    }

    private static long digestOf(byte[] key, byte[] value) {
        return Digest64.append(Digest64.of(key), value, 0, value.length);
    }

    @Override
    public final byte[] query(ByteBuffer query) {
        byte[] key = new byte[query.remaining()];
        query.get(key);
        if (!Command.isKey(key)) {
            return new byte[] {MALFORMED};
        }
        byte[] value = get(key);
        if (value == null) {
            return new byte[] {NOT_FOUND};
        }
        return ByteBuffer.allocate(1 + value.length).put(OK).put(value).array();
    }

    static void writeRow(byte[] key, byte[] value, DataOutputStream out) throws IOException {
        out.writeByte(key.length);
        out.write(key);
        out.writeShort(value.length);
        out.write(value);
    }

    static void writeEnd(DataOutputStream out) throws IOException {
        out.writeByte(0);
    }

    @Override
    public final void restoreSnapshot(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        clear();
        digest = 0;
        for (int length = in.readUnsignedByte(); length > 0; length = in.readUnsignedByte()) {
            byte[] key = new byte[length];
            in.readFully(key);
            byte[] value = new byte[in.readUnsignedShort()];
            in.readFully(value);
            add(key, value);
        }
    }

    @Override
    public final long digest() {
        return digest;
    }
}
