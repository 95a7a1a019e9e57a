package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.support.disk.RecordFile;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which call each instance is in. After a crash of the process, the node thus knows in which call it died. The layout is that
 * of version 1.0, which also recorded the last finished call.
 *
 * <p>A record costs two system calls, so a busy instance records only a few calls per tick. After a start, it also records every call for
 * a while, from its last record on. A crash that recurs is therefore found one restart later.
 *
 * <p>Threading: each instance writes its own {@link Slot}.
 */
public final class LastCalls {

    private static final Logger LOG = LoggerFactory.getLogger(LastCalls.class);
    /** Two cache lines, so that no two instances share one. The header has the same size. */
    private static final int SLOT_BYTES = 128;

    private static final int CALLS_PER_TICK = 40;

    /** More than an instance executes between two ticks, and than its clients resend. */
    private static final int CALLS_AFTER_START = 20_000;

    // The header.

    private static final int COMPLETE_AFTER = 64;
    private static final int PID = COMPLETE_AFTER + 8;
    private static final int START_MILLIS = PID + 8;

    // A call, after its term. A query has its digest in place of the position.
    private static final int INDEX = 8;
    private static final int POSITION = 16;
    private static final int SEQUENCE = 24;

    // A slot: its state, three calls, a flag, the digest of the current input, and the last entry before a query.
    private static final int STATE = 0;
    private static final int CURRENT = 8;
    private static final int FINISHED = 40;
    private static final int CRASHED_BEFORE = 72;
    private static final int IS_SUSPECT = 104;
    private static final int INPUT_DIGEST = 112;
    private static final int LAST_INDEX = 120;

    /** Tells version 1.0, after a downgrade, that its record of finished calls has a gap. */
    private static final long INCOMPLETE = Long.MAX_VALUE;

    // A slot's states.
    private static final long IDLE = 0;
    private static final long INPUT = 1;
    private static final long TIMER = 2;
    private static final long QUERY = 3;

    private static final Comparator<MachineCall> IN_LOG_ORDER =
            Comparator.comparingLong(MachineCall::term).thenComparingLong(MachineCall::position);

    /**
     * A call in which the previous process ended.
     *
     * @param isRepeated whether an earlier process also ended in it
     * @param isSuspect whether the JVM crashed, or the call was filling the heap. Otherwise, it may just have been killed
     */
    public record Crash(MachineCall call, boolean isRepeated, boolean isSuspect) {}

    private final RecordFile file;
    private final int instances;
    private final List<Slot> slots = new ArrayList<>();
    private final List<Crash> crashes = new ArrayList<>();
    private OptionalLong fatalInput = OptionalLong.empty();

    /** The record of one instance, or of one long query at a time. */
    public static final class Slot {

        private final RecordFile file;
        private final int offset;
        private final ByteBuffer bytes;

        /** The entry of the previous process's last record. */
        private final long resumedIndex;

        private int startInputsLeft = CALLS_AFTER_START;
        private int startQueriesLeft = CALLS_AFTER_START;
        private volatile int tickCallsLeft = CALLS_PER_TICK;
        private volatile boolean isFileInCall;
        private volatile boolean isWriting;

        private Slot(RecordFile file, int offset, ByteBuffer bytes) {
            this.file = file;
            this.offset = offset;
            this.bytes = bytes;
            this.resumedIndex = lastIndex();
        }

        private long lastIndex() {
            long index = bytes.getLong(CURRENT + INDEX);
            return index == 0 ? bytes.getLong(LAST_INDEX) : index;
        }

        void onEnter(MachineCall.Kind kind, long term, long index, long position, long sequence) {
            put(CURRENT, term, index, position, sequence);
            bytes.putLong(IS_SUSPECT, 0);
            bytes.putLong(STATE, kind == MachineCall.Kind.INPUT ? INPUT : TIMER);
            if (startInputsLeft > 0 && index >= resumedIndex) {
                startInputsLeft--;
                writeInCall();
            } else if (isSampled()) {
                writeInCall();
            }
        }

        /** A lost update only records another call. */
        private boolean isSampled() {
            int left = tickCallsLeft;
            if (left > 0) {
                tickCallsLeft = left - 1;
            }
            return left > 0 || isFileInCall;
        }

        private void writeInCall() {
            isWriting = true;
            write();
            isWriting = false;
        }

        /** Whether the instance is waiting for the disk, which is not its call's fault. Any thread. */
        boolean isWriting() {
            return isWriting;
        }

        /** Lets more calls be recorded. Any thread. */
        void onTick() {
            tickCallsLeft = CALLS_PER_TICK;
        }

        /** A timer has the digest 0. */
        void onInput(long digest) {
            bytes.putLong(INPUT_DIGEST, digest);
        }

        long inputDigest() {
            return bytes.getLong(INPUT_DIGEST);
        }

        void onQuery(long digest) {
            putQuery(digest);
            if (startQueriesLeft > 0) {
                startQueriesLeft--;
                write();
            } else if (isSampled()) {
                write();
            }
        }

        /** Long queries are few, so each is recorded. */
        void onLongQuery(long digest) {
            putQuery(digest);
            write();
        }

        private void putQuery(long digest) {
            bytes.putLong(LAST_INDEX, lastIndex());
            put(CURRENT, 0, 0, digest, 0);
            bytes.putLong(IS_SUSPECT, 0);
            bytes.putLong(STATE, QUERY);
        }

        void onIdle() {
            bytes.putLong(STATE, IDLE);
            if (isFileInCall) {
                write();
            }
        }

        /** The current call is to blame if the process ends. Any thread. */
        void suspect() {
            if (bytes.getLong(IS_SUSPECT) == 0) {
                bytes.putLong(IS_SUSPECT, 1);
                isFileInCall = true; // first, so that the end of the call is recorded too
                write();
            }
        }

        private synchronized void write() {
            byte[] record = new byte[SLOT_BYTES];
            bytes.get(0, record);
            isFileInCall = ByteBuffer.wrap(record).getLong(STATE) != IDLE;
            try {
                file.write(offset, record);
            } catch (IOException e) {
                LOG.debug("cannot record the current call: {}", e.toString());
            }
        }

        private void put(int at, long term, long index, long position, long sequence) {
            bytes.putLong(at, term);
            bytes.putLong(at + INDEX, index);
            bytes.putLong(at + POSITION, position);
            bytes.putLong(at + SEQUENCE, sequence);
        }

        private MachineCall call(MachineCall.Kind kind, int at) {
            return new MachineCall(
                    kind,
                    bytes.getLong(at),
                    bytes.getLong(at + INDEX),
                    bytes.getLong(at + POSITION),
                    bytes.getLong(at + SEQUENCE));
        }

        /** Returns the call in which the previous process ended, and remembers it for the next process. */
        private @Nullable Crash takeCrash(boolean hasReport) {
            long state = bytes.getLong(STATE);
            if (state == IDLE) {
                return null;
            }
            MachineCall.Kind kind = kindOf(state);
            MachineCall call = call(kind, CURRENT);
            boolean isRepeated = call.equals(call(kind, CRASHED_BEFORE));
            boolean isSuspect = hasReport || bytes.getLong(IS_SUSPECT) != 0;
            put(CRASHED_BEFORE, call.term(), call.index(), call.position(), call.sequence());
            bytes.putLong(STATE, IDLE);
            return new Crash(call, isRepeated, isSuspect);
        }

        private static MachineCall.Kind kindOf(long state) {
            if (state == INPUT) {
                return MachineCall.Kind.INPUT;
            }
            return state == TIMER ? MachineCall.Kind.TIMER : MachineCall.Kind.QUERY;
        }
    }

    private LastCalls(Path path, RecordFile file, ByteBuffer content, int instances) throws IOException {
        this.file = file;
        this.instances = instances;
        for (int at = SLOT_BYTES; at + SLOT_BYTES <= content.limit(); at += SLOT_BYTES) {
            // Racing instances must not wait for one another's lock.
            RecordFile own = slots.size() < instances ? RecordFile.open(path, 0) : file;
            slots.add(new Slot(own, at, content.slice(at, SLOT_BYTES).order(ByteOrder.LITTLE_ENDIAN)));
        }
    }

    /** Opens or creates the file. It keeps the slots of instances that are no longer configured. */
    public static LastCalls open(Path directory, int instances) throws IOException {
        RecordFile file = RecordFile.open(
                SmallFile.LAST_CALLS.in(directory), (1 + instances + QueryPool.RUNNING_MAX) * SLOT_BYTES);
        byte[] bytes = file.read();
        ByteBuffer content = ByteBuffer.allocateDirect(bytes.length + 2 * SLOT_BYTES)
                .alignedSlice(SLOT_BYTES)
                .put(bytes)
                .flip();

        LastCalls calls = new LastCalls(SmallFile.LAST_CALLS.in(directory), file, content, instances);
        calls.takeOver(content);
        content.get(0, bytes);
        file.write(0, bytes);
        return calls;
    }

    /** Later calls are not recorded. */
    public void close() throws IOException {
        for (Slot slot : slots) {
            slot.file.close();
        }
        file.close();
    }

    private void takeOver(ByteBuffer header) {
        header.putLong(COMPLETE_AFTER, INCOMPLETE);
        boolean hasReport = new CrashReport(header.getLong(PID), header.getLong(START_MILLIS)).exists();
        for (Slot slot : slots) {
            Crash crash = slot.takeCrash(hasReport);
            if (crash != null) {
                crashes.add(crash);
            }
            if (crash != null && crash.call.isSkippable()) {
                fatalInput = OptionalLong.of(slot.inputDigest());
            }
        }
        header.putLong(PID, CrashReport.OF_THIS_PROCESS.pid());
        header.putLong(START_MILLIS, CrashReport.OF_THIS_PROCESS.startMillis());
    }

    Slot slot(int ordinal) {
        return slots.get(ordinal);
    }

    /** Returns a slot after those of the instances. A query leaves alone what a former instance has finished in it. */
    Slot querySlot(int number) {
        return slots.get(instances + number);
    }

    /** Returns the calls in which the previous process ended. */
    public List<Crash> crashes() {
        return crashes;
    }

    /** Returns the digest of an input in which the previous process ended. */
    OptionalLong fatalInput() {
        return fatalInput;
    }

    /** Returns the furthest call that any instance finished under version 1.0. Its kind is not recorded. */
    public MachineCall earlierFinished() {
        return slots.stream()
                .map(slot -> slot.call(MachineCall.Kind.CALL, FINISHED))
                .max(IN_LOG_ORDER)
                .orElseThrow();
    }
}
