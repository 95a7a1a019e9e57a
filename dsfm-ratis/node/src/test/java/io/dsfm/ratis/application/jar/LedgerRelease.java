package io.dsfm.ratis.application.jar;

import java.nio.file.Path;

/**
 * Releases of the ledger that the tests of nodes run, each in a jar, and all with the same class names. What a release does
 * beside the ledger's own is in its rules.
 *
 * <p>Of any rules: {@code services} is answered by how many providers the release finds, and {@code made} by how many
 * machines its classes have made.
 */
public final class LedgerRelease {

    private static final String PROVIDER = """
            package ledger;

            import io.dsfm.statemachine.*;
            import java.nio.ByteBuffer;
            import java.nio.charset.StandardCharsets;

            public final class Release implements StateMachineProvider {
                @Override public String application() { return "ledger"; }
                @Override public String variant() { return "plain"; }
                @Override public int specificationVersion() { return @VERSION@; }
                @Override public int minSpecificationVersion() { return "@RULES@".contains("both") ? 1 : @VERSION@; }
                @Override public boolean canDowngradeTo(int earlier) { return "@RULES@".contains("back"); }
                @Override public boolean readsSnapshotsOf(int other) { return other == @VERSION@ - 1 || "@RULES@".contains("any"); }
                @Override public boolean allowsSecondMachine() { return "@RULES@".contains("second"); }
                @Override public StateMachine create() { return new Ledger(); }

                /** One .proto file with the method P. The file and its service have empty names. */
                @Override
                public byte[] schema() {
                    boolean has = "@RULES@".contains("schema");
                    return has ? new byte[] {1, 0, 0, 0, 1, 0, 0, 0, 7, 0x32, 5, 0x12, 3, 0x0a, 1, 'P', 0, 0, 0, 0} : new byte[0];
                }

                @Override
                public VersionDifference.Intent intentOf(VersionDifference difference) {
                    if (new String(difference.input(), StandardCharsets.UTF_8).equals("payment")) {
                        throw new AssertionError("injected");
                    }
                    boolean isFee = new String(difference.input(), StandardCharsets.UTF_8).startsWith("pay")
                            && difference.earlier().events().size() + 1 == difference.later().events().size();
                    return isFee
                            ? VersionDifference.Intent.INTENDED_AND_CONTAINED
                            : VersionDifference.Intent.UNINTENDED;
                }

                @Override
                public TextFormat textFormat() {
                    return new TextFormat() {
                        @Override
                        public String formatInput(ByteBuffer input) {
                            String text = StandardCharsets.UTF_8.decode(input).toString();
                            if (text.equals("payment")) {
                                throw new AssertionError("injected");
                            }
                            return text;
                        }

                        @Override
                        public String formatReply(ByteBuffer reply) {
                            return "count " + reply.getLong();
                        }

                        @Override
                        public String formatEventType(int type) {
                            return type == 3 ? "fee" : type == 2 ? "fired" : "booked";
                        }
                    };
                }
            }
            """;

    private static final String MACHINE = """
            package ledger;

            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.nio.charset.StandardCharsets;
            import java.util.*;

            public final class Ledger implements StateMachine, Revertible {
                private static final String RULES = "@RULES@";
                /** Stays with the thread, as buffers of real programs do. */
                private static final ThreadLocal<Ledger> LAST = new ThreadLocal<>();
                private static final boolean IS_SHARING =
                        System.getProperty("sun.java.command", "").contains("JointHostMain");
                private static int made;

                private final TreeMap<Long, long[]> marks = new TreeMap<>();
                private int active = @VERSION@;
                private long count;
                private long digest = Digest64.EMPTY;
                private long timersFired;
                /** Since version 2. */
                private long fees;

                Ledger() {
                    made++;
                    if (RULES.contains("stillborn") || RULES.contains("alone") && IS_SHARING) {
                        throw new IllegalStateException("injected");
                    }
                }

                @Override
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    LAST.set(this);
                    byte[] bytes = new byte[input.remaining()];
                    input.get(bytes);
                    String text = new String(bytes, StandardCharsets.UTF_8);
                    boolean isFrail = RULES.contains("frail") && IS_SHARING;
                    if ((RULES.contains("throws") || isFrail) && text.equals("throw")) {
                        throw new IllegalStateException("injected");
                    }
                    if (text.equals(@VERSION@ == 1 ? "old bug" : "new bug")) {
                        outputs.markFailed(new IllegalStateException("injected"));
                        outputs.reply(new byte[24]);
                        return;
                    }
                    if (RULES.contains("slow")) {
                        java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
                    }
                    if ((RULES.contains("exits") || isFrail) && text.equals("exit")) {
                        Runtime.getRuntime().halt(3);
                    }
                    while (RULES.contains("hangs") && text.equals("hang")) {
                        Thread.onSpinWait();
                    }
                    for (List<long[]> kept = new ArrayList<>(); RULES.contains("greedy") && text.equals("grow"); ) {
                        kept.add(new long[1 << 20]);
                    }
                    count += RULES.contains("wrong") && (text.equals("odd") || context.caller().equals("odd #1")) ? 2 : 1;
                    digest = Digest64.append(digest, bytes, 0, bytes.length);
                    if (context.activeVersion() > 1 && text.startsWith("pay")) {
                        fees++;
                        outputs.event(@AUDIENCE@3, ByteBuffer.allocate(8).putLong(0, fees).array());
                    }
                    if (text.startsWith("timer ")) {
                        long millis = Long.parseLong(text.substring(6));
                        outputs.scheduleTimer(count, context.timestampNanos() + millis * 1_000_000);
                    }
                    outputs.reply(state());
                    outputs.event(1, bytes);
                }

                @Override
                public void onTimer(InputContext context, long timerId, Outputs outputs) {
                    timersFired++;
                    outputs.event(2, ByteBuffer.allocate(8).putLong(0, timerId).array());
                }

                @Override
                public byte[] query(ByteBuffer query) {
                    String text = StandardCharsets.UTF_8.decode(query).toString();
                    if (text.equals("services")) {
                        return new byte[] {(byte) ServiceLoader.load(StateMachineProvider.class).stream().count()};
                    }
                    return text.equals("made") ? new byte[] {(byte) made} : state();
                }

                private byte[] state() {
                    return ByteBuffer.allocate(24).putLong(count).putLong(digest).putLong(timersFired).array();
                }

                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    out.write(state());
                    new DataOutputStream(out).writeUTF("ledger");
                    if (active > 1) {
                        new DataOutputStream(out).writeLong(fees);
                    }
                }

                @Override
                public void restoreSnapshot(InputStream in) throws IOException {
                    restoreSnapshot(active, in);
                }

                @Override
                public void restoreSnapshot(int version, InputStream in) throws IOException {
                    while (RULES.startsWith("gate ") && !new File(RULES.substring(5)).exists()) {
                        java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
                    }
                    if (RULES.contains("unable")) {
                        throw new IOException("injected: it does not take this state");
                    }
                    DataInputStream data = new DataInputStream(in);
                    count = data.readLong();
                    digest = data.readLong();
                    timersFired = data.readLong();
                    data.readUTF();
                    fees = version > 1 ? data.readLong() : 0;
                    marks.clear();
                }

                @Override
                public void onActiveVersion(int version) {
                    active = version;
                    fees = version > 1 ? fees : 0;
                }

                @Override
                public long digest() {
                    long all = Digest64.append(Digest64.append(Digest64.mix(count), digest), timersFired);
                    return active > 1 ? Digest64.append(all, fees) : all;
                }

                @Override
                public void mark(long point) {
                    marks.put(point, new long[] {count, digest, timersFired, fees});
                }

                @Override
                public void revertTo(long point) {
                    marks.tailMap(point, false).clear();
                    long[] marked = marks.get(point);
                    count = marked[0];
                    digest = marked[1];
                    timersFired = marked[2];
                    fees = marked[3];
                }

                @Override
                public void forgetBefore(long point) {
                    marks.headMap(point, false).clear();
                }
            }
            """;

    private LedgerRelease() {}

    /**
     * Makes the jar of a release of version 1.
     *
     * @param rules words: {@code wrong} counts the input {@code odd} twice, {@code throws} throws at {@code throw}, {@code
     *     hangs} does not return from {@code hang}, {@code greedy} runs out of memory at {@code grow}, and {@code unable}
     *     restores no snapshot. {@code slow} takes 50 ms per input. {@code any} reads the snapshots of any version, and {@code stillborn} has a constructor that
     *     throws. With {@code both}, it also executes version 1, and with {@code back} it can return to it. {@code gate FILE} restores only once that file exists.
     *     With {@code audience}, the event of a fee has one. {@code exits} ends its process at {@code exit}, and {@code alone} cannot be
     *     created in a process with the other version of a shadow. Only in such a process, {@code frail} throws and exits.
     *     {@code second} allows a second machine
     */
    public static Path make(Path jar, String rules) {
        return make(jar, 1, rules);
    }

    /** The same of any version. Since version 2 the ledger charges a fee for inputs that begin with {@code pay}. */
    public static Path make(Path jar, int version, String rules) {
        String number = Integer.toString(version);
        return Releases.compile(
                jar,
                "ledger.Release",
                PROVIDER.replace("@VERSION@", number).replace("@RULES@", rules),
                MACHINE.replace("@AUDIENCE@", rules.contains("audience") ? "Audience.EVERYBODY, " : "")
                        .replace("@VERSION@", number)
                        .replace("@RULES@", rules));
    }
}
