package io.dsfm.ratis.faults;

import io.dsfm.ratis.node.StateMachineCatalog;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * A list of numbers that inputs append to. A reply has the number, its place and the version that executed it, and a
 * query returns the whole list, so a history shows every lost, repeated or misdirected input.
 */
public final class Journal implements StateMachine {

    static final String APPLICATION = "journal";
    /** The place in the reply to a poison input, which is a negative number, and to a call that the group failed. */
    static final int FAILED = -1;

    /** How long a poison input runs until it has used up its budget. */
    private static final Duration POISON_TIME = Duration.ofMillis(150);

    /** Makes a snapshot take more than one chunk. */
    private static final int PADDING_BYTES = 150 << 10;

    private final int version;
    private final List<Long> numbers = new ArrayList<>();

    public record Reply(long number, int place, int version) {

        public static Reply of(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Reply(in.getLong(), in.getInt(), in.getInt());
        }

        public byte[] bytes() {
            return ByteBuffer.allocate(16)
                    .putLong(number)
                    .putInt(place)
                    .putInt(version)
                    .array();
        }
    }

    private record Provider(String variant, int specificationVersion) implements StateMachineProvider {

        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public boolean readsSnapshotsOf(int otherVersion) {
            return true;
        }

        @Override
        public StateMachine create() {
            return new Journal(specificationVersion);
        }
    }

    /** Version 2, for a jar. */
    public static class Deployed implements StateMachineProvider {
        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public String variant() {
            return "v1";
        }

        @Override
        public int specificationVersion() {
            return 2;
        }

        @Override
        public boolean readsSnapshotsOf(int otherVersion) {
            return true;
        }

        @Override
        public StateMachine create() {
            return new Journal(2);
        }
    }

    /** Another build of version 2, with other replies. */
    public static final class Replaced extends Deployed {
        @Override
        public StateMachine create() {
            return new Journal(0);
        }
    }

    static Path jar(Path file, Class<? extends Deployed> provider) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file))) {
            for (Class<?> each : Journal.class.getNestMembers()) {
                String name = each.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(name));
                try (InputStream in = each.getResourceAsStream("/" + name)) {
                    in.transferTo(out);
                }
            }
            out.putNextEntry(new JarEntry("META-INF/services/" + StateMachineProvider.class.getName()));
            out.write(provider.getName().getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    Journal(int version) {
        this.version = version;
    }

    static StateMachineCatalog catalog() {
        return new StateMachineCatalog(List.of(new Provider("v1", 1), new Provider("v2", 2)));
    }

    static byte[] input(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    public static List<Long> numbersOf(byte[] answer) {
        List<Long> numbers = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(answer); in.hasRemaining(); ) {
            numbers.add(in.getLong());
        }
        return numbers;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        long number = input.getLong();
        outputs.reply(new Reply(number, number < 0 ? FAILED : numbers.size(), version).bytes());
        if (number < 0) {
            LockSupport.parkNanos(POISON_TIME.toNanos());
            outputs.markFailed(new IllegalStateException("a poison input"));
        } else {
            numbers.add(number);
        }
    }

    /** Adds a number, and returns its place. */
    int append(long number) {
        numbers.add(number);
        return numbers.size() - 1;
    }

    @Override
    public byte[] query(ByteBuffer query) {
        ByteBuffer answer = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(answer::putLong);
        return answer.array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.write(new byte[PADDING_BYTES]);
        data.writeInt(numbers.size());
        data.write(query(ByteBuffer.allocate(0)));
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        data.readFully(new byte[PADDING_BYTES]);
        numbers.clear();
        numbers.addAll(numbersOf(data.readNBytes(data.readInt() * Long.BYTES)));
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        restoreSnapshot(in);
    }

    @Override
    public long digest() {
        long digest = Digest64.mix(version);
        for (long number : numbers) {
            digest = Digest64.append(digest, number);
        }
        return digest;
    }
}
