package io.dsfm.ratis.node;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A small state machine for tests: appends each input's bytes to a running digest and answers with count and digest. An
 * input {@code timer N} schedules a timer N milliseconds ahead, which gives an event and counts too; {@code throw} throws
 * in the variant {@code broken}, and {@code hang} does not return there; {@code differ} makes the variant {@code deviant}
 * answer otherwise; {@code long N} gives an event of N bytes; {@code take N} takes N milliseconds in the variant {@code
 * broken}. The variant {@code undoing} can return to earlier states. Of the variant {@code fragile} a process can make only
 * two, which gives no snapshot after three inputs, and ends with its process when it is given one with four. The variant
 * {@code slow} is missing from the class path of other processes. The input {@code fail} gets the fallback reply -1
 * from every variant, and {@code stumble} only from {@code broken}. {@code keep N} holds on to N MiB, which no snapshot has.
 * {@code tell NAME} adds the events 3 to 7: for the sender, NAME, both, everybody, and followers.
 * {@code room} replies with the room in its output. {@code guarded N} gives a timer, a small event and one of N bytes, or else
 * an empty fallback reply.
 */
class LedgerMachine implements StateMachine {

    static final String APPLICATION = "ledger";
    /** Has no output, and fails on {@code broken}. */
    private static final long SILENT_TIMER = 1L << 40;

    /** The input {@code wait} does not return in the variant {@code broken} until this opens. */
    static volatile CountDownLatch gate = new CountDownLatch(0);

    private static final AtomicInteger fragilesMade = new AtomicInteger();

    private final String variant;
    private final List<byte[]> kept = new ArrayList<>();
    private long count;
    private long digest = Digest64.EMPTY;
    private long timersFired;

    private LedgerMachine(String variant) {
        this.variant = variant;
    }

    static StateMachineCatalog catalog() {
        return new StateMachineCatalog(List.of(
                provider("plain"),
                provider("other"),
                provider("broken"),
                provider("deviant"),
                provider("fragile"),
                provider("slow"),
                provider("undoing")));
    }

    static StateMachineProvider provider(String variant) {
        return new StateMachineProvider() {
            @Override
            public String application() {
                return APPLICATION;
            }

            @Override
            public String variant() {
                return variant;
            }

            @Override
            public int specificationVersion() {
                return 1;
            }

            @Override
            public boolean allowsSecondMachine() {
                return true;
            }

            @Override
            public StateMachine create() {
                if (variant.equals("fragile") && fragilesMade.incrementAndGet() > 2) {
                    throw new IllegalStateException("injected: there were two already");
                }
                return variant.equals("undoing") ? new Undoing() : new LedgerMachine(variant);
            }

            @Override
            public StateMachine create(Map<String, String> settings) {
                if (!Set.of("mode").containsAll(settings.keySet())) {
                    throw new IllegalArgumentException(
                            "unknown setting: found=" + settings.keySet() + ", accepted: mode");
                }
                return create();
            }
        };
    }

    static byte[] input(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        byte[] bytes = new byte[input.remaining()];
        input.get(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (variant.equals("broken") && text.equals("throw")) {
            throw new IllegalStateException("injected");
        }
        if (text.equals("fail") || variant.equals("broken") && text.equals("stumble")) {
            outputs.markFailed(new ArithmeticException("injected"));
            outputs.reply(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1});
            return;
        }
        if (text.equals("room")) {
            outputs.reply(
                    ByteBuffer.allocate(4).putInt(outputs.remainingBytes()).array());
            return;
        }
        if (text.startsWith("guarded ")) {
            emitGuarded(Integer.parseInt(text.substring(8)), outputs);
            return;
        }
        while (variant.equals("broken") && text.equals("hang")) {
            Thread.onSpinWait();
        }
        if (variant.equals("broken") && text.startsWith("take ")) {
            take(Long.parseLong(text.substring(5)));
        }
        while (variant.equals("broken") && text.equals("wait") && gate.getCount() > 0) {
            take(1);
        }
        if (text.startsWith("keep ")) {
            keep(Integer.parseInt(text.substring(5)));
        }
        count++;
        digest = Digest64.append(digest, bytes, 0, bytes.length);
        if (text.startsWith("timer ")) {
            long millis = Long.parseLong(text.substring(6));
            outputs.scheduleTimer(count, context.timestampNanos() + millis * 1_000_000);
        }
        if (text.equals("stumble later")) {
            outputs.scheduleTimer(SILENT_TIMER, context.timestampNanos());
        }
        boolean isWrong = variant.equals("deviant") && text.equals("differ");
        outputs.reply(state(isWrong ? 1 : 0));
        outputs.event(1, text.startsWith("long ") ? new byte[Integer.parseInt(text.substring(5))] : bytes);
        if (text.startsWith("tell ")) {
            tell(Recipient.senderOf(context), Recipient.named(text.substring(5)), outputs);
        }
    }

    private static void emitGuarded(int bytes, Outputs outputs) {
        try {
            outputs.reply(new byte[1]);
            outputs.scheduleTimer(0, 0);
            outputs.event(1, new byte[1]);
            outputs.event(1, new byte[bytes]);
        } catch (IllegalStateException e) {
            outputs.markFailed(e);
            outputs.reply(new byte[0]);
        }
    }

    private static void tell(Recipient sender, Recipient other, Outputs outputs) {
        outputs.eventFor(sender.caller(), sender.clientId(), 3, input("sender"), 0, 6);
        outputs.event(Audience.of(other), 4, input("other"));
        outputs.event(Audience.of(sender, other), 5, input("both"));
        outputs.event(Audience.EVERYBODY, 6, input("everybody"));
        outputs.event(Audience.FOLLOWERS, 7, input("followers"));
    }

    private void keep(int mebibytes) {
        for (int i = 0; i < mebibytes << 10; i++) {
            kept.add(new byte[1_024]);
        }
    }

    private static void take(long millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        if (timerId == SILENT_TIMER && variant.equals("broken")) {
            outputs.markFailed(new ArithmeticException("injected"));
            return;
        }
        timersFired++;
        if (timerId != SILENT_TIMER) {
            outputs.event(2, ByteBuffer.allocate(8).putLong(0, timerId).array());
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        while (variant.equals("broken") && query.equals(ByteBuffer.wrap(input("hang")))) {
            Thread.onSpinWait();
        }
        if (query.remaining() == 5) {
            throw new IllegalArgumentException("injected");
        }
        return state(0);
    }

    private byte[] state(long error) {
        return ByteBuffer.allocate(24)
                .putLong(count + error)
                .putLong(digest)
                .putLong(timersFired)
                .array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(state(0));
        if (variant.equals("fragile") && count == 3) {
            throw new IllegalStateException("injected: no snapshot");
        }
        new DataOutputStream(out).writeUTF(APPLICATION);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        count = data.readLong();
        digest = data.readLong();
        timersFired = data.readLong();
        if (variant.equals("fragile") && count == 4) {
            Runtime.getRuntime().halt(1); // it is in a process of its own
        }
        if (!data.readUTF().equals(APPLICATION)) {
            throw new IOException("not a ledger");
        }
    }

    @Override
    public long digest() {
        return Digest64.append(Digest64.append(Digest64.mix(count), digest), timersFired);
    }

    private static final class Undoing extends LedgerMachine implements Revertible {

        private final TreeMap<Long, long[]> marks = new TreeMap<>();

        Undoing() {
            super("undoing");
        }

        @Override
        public void mark(long point) {
            marks.put(point, new long[] {super.count, super.digest, super.timersFired});
        }

        @Override
        public void revertTo(long point) {
            marks.tailMap(point, false).clear();
            long[] marked = marks.get(point);
            super.count = marked[0];
            super.digest = marked[1];
            super.timersFired = marked[2];
        }

        @Override
        public void forgetBefore(long point) {
            marks.headMap(point, false).clear();
        }
    }
}
