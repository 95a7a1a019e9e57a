package io.dsfm.ratis.recurring;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Pages of random values, and a count of the inputs. The digest is incremental, and a snapshot pauses the instance. The variants differ
 * only in that {@value #FAULTY} has the bug that an input names.
 */
public final class BuggyCounters implements StateMachine {

    static final String APPLICATION = "buggy-counters";
    static final String FAULTY = "a";
    static final List<String> VARIANTS = List.of(FAULTY, "b", "c");

    /** Adds a megabyte to the state. */
    static final byte[] GROW = {};

    private static final int PAGE_VALUES = 1_000_000 / Long.BYTES;

    enum Bug {
        NONE,
        WRONG_OUTPUT,
        EXCEPTION
    }

    private final boolean isFaulty;
    private final List<long[]> pages = new ArrayList<>();
    private long count;
    private long valuesDigest;

    private BuggyCounters(boolean isFaulty) {
        this.isFaulty = isFaulty;
    }

    @SuppressWarnings("EnumOrdinal") // the inputs do not outlast a run
    static byte[] input(Bug bug) {
        return new byte[] {(byte) bug.ordinal()};
    }

    /** Replies with the number of inputs so far. */
    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        count++;
        Bug bug = Bug.NONE;
        if (!input.hasRemaining()) {
            grow();
        } else if (isFaulty) {
            bug = Bug.values()[input.get()];
        }
        if (bug == Bug.EXCEPTION) {
            throw new IllegalStateException("the planted bug");
        }
        long reply = bug == Bug.WRONG_OUTPUT ? -count : count;
        outputs.reply(ByteBuffer.allocate(Long.BYTES).putLong(reply).array());
    }

    private void grow() {
        long[] page = new long[PAGE_VALUES];
        for (int i = 0; i < page.length; i++) {
            page[i] = Digest64.mix(count * PAGE_VALUES + i);
        }
        add(page);
    }

    private void add(long[] page) {
        pages.add(page);
        for (long value : page) {
            valuesDigest += Digest64.mix(value);
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(count);
        data.writeInt(pages.size());
        for (long[] page : pages) {
            for (long value : page) {
                data.writeLong(value);
            }
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        pages.clear();
        valuesDigest = 0;
        count = data.readLong();
        for (int left = data.readInt(); left > 0; left--) {
            long[] page = new long[PAGE_VALUES];
            for (int i = 0; i < page.length; i++) {
                page[i] = data.readLong();
            }
            add(page);
        }
    }

    @Override
    public long digest() {
        return valuesDigest + Digest64.mix(count);
    }

    public abstract static class Provider implements StateMachineProvider {

        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new BuggyCounters(variant().equals(FAULTY));
        }
    }

    public static final class VariantA extends Provider {
        @Override
        public String variant() {
            return "a";
        }
    }

    public static final class VariantB extends Provider {
        @Override
        public String variant() {
            return "b";
        }
    }

    public static final class VariantC extends Provider {
        @Override
        public String variant() {
            return "c";
        }
    }
}
