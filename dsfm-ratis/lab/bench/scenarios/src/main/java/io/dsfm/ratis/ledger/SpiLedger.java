package io.dsfm.ratis.ledger;

import static io.dsfm.ratis.ledger.Balances.ABSENT;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * The baseline: {@link TableLedger} written on the SPI, with fixed-size messages, an incremental digest and an undo log.
 */
public final class SpiLedger implements StateMachine, Revertible {

    static final String APPLICATION = "spi-ledger";
    static final String TREE = "tree";
    static final String HASH = "hash";
    static final byte OPEN = 1;
    static final byte TRANSFER = 2;
    static final int OPEN_BYTES = 1 + Integer.BYTES + Long.BYTES;
    static final int TRANSFER_BYTES = 1 + 3 * Long.BYTES;

    private static final byte OK = 0;
    private static final byte INVALID = 1;
    private static final byte NOT_FOUND = 2;
    private static final byte INSUFFICIENT_FUNDS = 3;
    private static final int TRANSFERRED = 1;
    private static final long NO_POINT = Long.MIN_VALUE;

    /** An account's balance before a write that followed the rollback point. */
    private record Undo(long point, long account, long cents) {}

    private final Supplier<Balances> emptyBalances;
    private final Deque<Undo> undoLog = new ArrayDeque<>();
    private final ByteBuffer event = ByteBuffer.allocate(3 * Long.BYTES);
    private final byte[] reply = new byte[1];
    private Balances accounts;
    private long point = NO_POINT;
    private long digest;

    private SpiLedger(Supplier<Balances> emptyBalances) {
        this.emptyBalances = emptyBalances;
        this.accounts = emptyBalances.get();
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (input.remaining() == TRANSFER_BYTES && input.get() == TRANSFER) {
            reply[0] = transfer(input.getLong(), input.getLong(), input.getLong(), outputs);
        } else if (input.remaining() == OPEN_BYTES && input.get() == OPEN) {
            reply[0] = open(input.getInt(), input.getLong());
        } else {
            reply[0] = INVALID;
        }
        outputs.reply(reply);
    }

    private byte open(int count, long cents) {
        for (int i = 0; i < count; i++) {
            write(accounts.size() + 1L, cents);
        }
        return OK;
    }

    private byte transfer(long from, long to, long cents, Outputs outputs) {
        if (cents <= 0 || from == to) {
            return INVALID;
        }
        long fromCents = accounts.get(from);
        long toCents = accounts.get(to);
        if (fromCents == ABSENT || toCents == ABSENT) {
            return NOT_FOUND;
        }
        if (fromCents < cents) {
            return INSUFFICIENT_FUNDS;
        }
        write(from, fromCents - cents);
        write(to, toCents + cents);
        outputs.event(
                TRANSFERRED,
                event.clear().putLong(from).putLong(to).putLong(cents).array());
        return OK;
    }

    private void write(long account, long cents) {
        long before = set(account, cents);
        if (point != NO_POINT) {
            undoLog.add(new Undo(point, account, before));
        }
    }

    private long set(long account, long cents) {
        long before = accounts.set(account, cents);
        digest += hash(account, cents) - hash(account, before);
        return before;
    }

    private static long hash(long account, long cents) {
        return cents == ABSENT ? 0 : Digest64.append(Digest64.mix(account), cents);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[] {INVALID};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(accounts.size());
        for (long account = 1; account <= accounts.size(); account++) {
            data.writeLong(accounts.get(account));
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        accounts = emptyBalances.get();
        undoLog.clear();
        point = NO_POINT;
        digest = 0;
        int count = data.readInt();
        for (long account = 1; account <= count; account++) {
            set(account, data.readLong());
        }
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public void mark(long newPoint) {
        point = newPoint;
    }

    @Override
    public void revertTo(long target) {
        while (!undoLog.isEmpty() && undoLog.getLast().point() >= target) {
            Undo undo = undoLog.removeLast();
            set(undo.account(), undo.cents());
        }
        point = target;
    }

    @Override
    public void forgetBefore(long oldest) {
        while (!undoLog.isEmpty() && undoLog.getFirst().point() < oldest) {
            undoLog.removeFirst();
        }
    }

    abstract static class Provider implements StateMachineProvider {

        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }
    }

    public static final class OnTree extends Provider {

        @Override
        public String variant() {
            return TREE;
        }

        @Override
        public StateMachine create() {
            return new SpiLedger(Balances.Tree::new);
        }
    }

    public static final class OnHash extends Provider {

        @Override
        public String variant() {
            return HASH;
        }

        @Override
        public StateMachine create() {
            return new SpiLedger(Balances.Hash::new);
        }
    }
}
