package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.KeptFiles;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.OnDiskMachine;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Supplier;

/**
 * Wraps one instance under test; every call to a state machine goes through this class. Arguments are overwritten or
 * invalidated after each call, which exposes a state machine that retains them.
 */
final class TestInstance implements AutoCloseable {

    private static final byte POISON = (byte) 0xa5;

    private final Variant variant;
    private final String label;
    private final StateMachine machine;
    private final boolean isRestored;
    /** The input's offset in its buffer. It differs between instances, to catch code that assumes offset 0. */
    private final int inputOffset;

    private final OutputBuffer output = new OutputBuffer();
    private final Context context = new Context();
    private byte[] buffer = new byte[256];
    private ByteBuffer view = ByteBuffer.wrap(buffer).asReadOnlyBuffer();
    private long digest;

    TestInstance(Variant variant, int inputOffset) {
        this(variant, variant.name(), false, inputOffset, create(variant));
    }

    private TestInstance(Variant variant, String label, boolean isRestored, int inputOffset, StateMachine machine) {
        this.variant = variant;
        this.label = label;
        this.isRestored = isRestored;
        this.inputOffset = inputOffset;
        this.machine = machine;
        context.replays = variant.replays();
        context.activeVersion = variant.provider().specificationVersion();
        switchTo(variant.version());
    }

    /** Makes a version the active one. */
    void switchTo(int version) {
        if (version != context.activeVersion) {
            context.activeVersion = version;
            call("onActiveVersion(" + version + ")", () -> machine.onActiveVersion(version));
        }
        readDigest();
    }

    static TestInstance toRestore(Variant variant, String label, int inputOffset) {
        return new TestInstance(variant, label, true, inputOffset, create(variant));
    }

    TestInstance toRestoreAgain(String newLabel) {
        return new TestInstance(variant, newLabel, true, inputOffset, machine);
    }

    private static StateMachine create(Variant variant) {
        String label = variant.name();
        StateMachine machine;
        try {
            machine = variant.provider().create();
        } catch (Throwable e) {
            throw new Mismatch(Check.EXCEPTION, label, "'" + label + "' could not be created: " + e, e);
        }
        if (machine == null) {
            throw new Mismatch(Check.PROVIDER, label, "the provider of '" + label + "' returned null from create()");
        }
        return machine;
    }

    Variant variant() {
        return variant;
    }

    String label() {
        return label;
    }

    boolean isRestored() {
        return isRestored;
    }

    OutputBuffer output() {
        return output;
    }

    /** The digest after the last call. */
    long digest() {
        return digest;
    }

    boolean isRevertible() {
        return machine instanceof Revertible;
    }

    Class<?> machineClass() {
        return OnDiskMachine.unwrap(machine).getClass();
    }

    private int outputBytesMax() {
        int declaredBytes = variant.provider().outputBytes(context.activeVersion);
        if (declaredBytes < 0 || declaredBytes > StateMachineTestKit.MAX_OUTPUT_BYTES) {
            throw new Mismatch(
                    Check.PROVIDER,
                    label,
                    "'" + label + "' declares outputBytes(" + context.activeVersion + ")=" + declaredBytes
                            + ", accepted: 0 to " + StateMachineTestKit.MAX_OUTPUT_BYTES);
        }
        return Math.max(variant.outputBytesMax(), declaredBytes);
    }

    void execute(Position position, Step.Input input) {
        output.begin(true, outputBytesMax());
        int length = input.bytes().length;
        place(input.bytes());
        context.open(position, input.clientId(), input.caller());
        try {
            machine.execute(context, view, output);
            output.throwIfFailed();
        } catch (Throwable e) {
            Mutation kind = input.kind();
            throw threw(kind, e, kind == Mutation.NONE ? "an input" : "an input, " + kind.text());
        } finally {
            context.close();
        }
        Arrays.fill(buffer, inputOffset, inputOffset + length, POISON);
        endCall(input.bytes());
    }

    void fire(Position position, long timerId) {
        output.begin(false, outputBytesMax());
        context.open(position, InputContext.NO_CLIENT, "");
        try {
            machine.onTimer(context, timerId, output);
            output.throwIfFailed();
        } catch (Throwable e) {
            throw threw(Mutation.NONE, e, "timer " + timerId);
        } finally {
            context.close();
        }
        endCall(new byte[0]);
    }

    byte[] query(Step.Query step) {
        byte[] query = step.bytes();
        place(query);
        byte[] answer = get("a query", () -> machine.query(step.caller(), view));
        Arrays.fill(buffer, inputOffset, inputOffset + query.length, POISON);
        if (answer == null) {
            throw failure(Check.QUERY, "answered a query with null");
        }
        requireUnchanged(Check.QUERY, "a query");
        return answer.clone(); // it may be a scratch buffer, which the next instance overwrites
    }

    byte[] snapshot() {
        return snapshotOf(machine::writeSnapshot);
    }

    byte[] snapshotOf(Freezable.View state) {
        byte[] written = write(state);
        requireUnchanged(Check.SNAPSHOT, "writing a snapshot");
        return written;
    }

    /** Like {@link #snapshotOf}, but makes no other call to the state machine. */
    byte[] write(Freezable.View state) {
        SnapshotSink out = new SnapshotSink();
        try {
            state.writeSnapshot(out);
        } catch (Throwable e) {
            throw threw(Mutation.NONE, e, "writing a snapshot");
        }
        if (out.isClosed) {
            throw failure(Check.SNAPSHOT, "closed the snapshot stream");
        }
        return out.toByteArray();
    }

    boolean isFreezable() {
        return machine instanceof Freezable;
    }

    Freezable.View freeze() {
        Freezable.View frozen = get("freeze()", ((Freezable) machine)::freeze);
        if (frozen == null) {
            throw failure(Check.SNAPSHOT, "returned null from freeze()").exact();
        }
        requireUnchanged(Check.SNAPSHOT, "freezing a view");
        return frozen;
    }

    void release(Freezable.View frozen) {
        call("releasing a view", frozen::release);
        requireUnchanged(Check.SNAPSHOT, "releasing a view");
    }

    boolean isCheckpointable() {
        return OnDiskMachine.unwrap(machine) instanceof Checkpointable;
    }

    private KeptFiles keptFiles() {
        return MachineInternals.of(machine).internalCapability(KeptFiles.class).orElseThrow();
    }

    /** Takes a checkpoint into an empty directory, and returns its description. */
    byte[] checkpoint(Path owner) {
        ByteArrayOutputStream description = new ByteArrayOutputStream();
        KeptFiles.View view = get("checkpoint()", () -> keptFiles().freeze().orElseThrow());
        try {
            view.write(owner, description);
        } catch (IOException e) {
            throw threw(Mutation.NONE, e, "keeping a checkpoint");
        } finally {
            view.release();
        }
        requireUnchanged(Check.SNAPSHOT, "taking a checkpoint");
        return description.toByteArray();
    }

    void reopen(Path owner, byte[] description) {
        try {
            keptFiles().restore(owner, new ByteArrayInputStream(description));
        } catch (Throwable e) {
            throw new Mismatch(Check.SNAPSHOT, label, "'" + label + "' failed to reopen a checkpoint: " + e, e);
        }
        readDigest();
    }

    private void requireUnchanged(Check check, String action) {
        long before = digest;
        if (readDigest() != before) {
            String what = action + " changed the state of '" + label + "'";
            throw new Mismatch(check, label, what, "digest before: " + hex(before), "digest after:  " + hex(digest));
        }
    }

    /** Restores a snapshot from a stream with short reads. */
    void restore(byte[] snapshot) {
        ShortReadStream in = new ShortReadStream(snapshot);
        try {
            machine.restoreSnapshot(in);
        } catch (Throwable e) {
            throw new Mismatch(Check.SNAPSHOT, label, "'" + label + "' failed to restore a snapshot: " + e, e);
        }
        if (in.unread() > 0) {
            String sizes = "bytes: " + snapshot.length + ", unread: " + in.unread();
            throw failure(Check.SNAPSHOT, "did not read its whole snapshot", sizes);
        }
        readDigest();
    }

    /** Continues with the state of another instance, if both can do that instantly, and returns whether it did. */
    boolean tryTakeOver(TestInstance donor) {
        if (!(machine instanceof Transferable taker && donor.machine instanceof Transferable giver)) {
            return false;
        }
        try {
            Object state = giver.state();
            if (taker.plan(variant.version(), state) != Transferable.Takeover.INSTANT) {
                return false;
            }
            taker.takeOver(variant.version(), state);
        } catch (Throwable e) {
            throw new Mismatch(Check.SNAPSHOT, label, "'" + label + "' failed to take over a state: " + e, e);
        }
        readDigest();
        donor.requireUnchanged(Check.SNAPSHOT, "a takeover by another instance");
        return true;
    }

    boolean isTransferable() {
        return machine instanceof Transferable;
    }

    @Override
    public void close() {
        close(label, machine);
    }

    static void close(String label, StateMachine machine) {
        if (machine instanceof AutoCloseable resource) {
            try {
                resource.close();
            } catch (Throwable e) {
                throw new Mismatch(Check.EXCEPTION, label, "'" + label + "' threw on close(): " + e, e);
            }
        }
    }

    void mark(long point) {
        call("mark(" + point + ")", () -> ((Revertible) machine).mark(point));
    }

    void revertTo(long point) {
        call("revertTo(" + point + ")", () -> ((Revertible) machine).revertTo(point));
        readDigest();
    }

    void forgetBefore(long point) {
        call("forgetBefore(" + point + ")", () -> ((Revertible) machine).forgetBefore(point));
    }

    long readDigest() {
        digest = get("digest()", machine::digest);
        return digest;
    }

    /** The last output and the state's digest. */
    @Override
    public String toString() {
        return describe(text());
    }

    String describe(SafeText text) {
        return output.format(text, callFormat()) + ", digest " + hex(digest);
    }

    SafeText text() {
        return SafeText.of(variant.provider());
    }

    /** The format that recognizes sent calls, which only a service has. */
    TextFormat callFormat() {
        return Providers.isHost(variant.provider()) ? variant.provider().textFormat() : TextFormat.HEXADECIMAL;
    }

    static String hex(long digest) {
        return HexFormat.of().toHexDigits(digest);
    }

    private void call(String what, Runnable method) {
        try {
            method.run();
        } catch (Throwable e) {
            throw threw(Mutation.NONE, e, what);
        }
    }

    private <T> T get(String what, Supplier<T> method) {
        try {
            return method.get();
        } catch (Throwable e) {
            throw threw(Mutation.NONE, e, what);
        }
    }

    /** A mismatch whose message is a sentence about this instance. */
    Mismatch failure(Check check, String predicate, String... details) {
        return new Mismatch(check, label, "'" + label + "' " + predicate, details);
    }

    /** Returns a copy of the last output, which was for this input. */
    TestOutput copyOutput(byte[] input) {
        return new TestOutput(
                new Recipient(context.caller, context.clientId), input.clone(), output.replyBytes(), output.events());
    }

    private void endCall(byte[] input) {
        String broken = output.end();
        if (!broken.isEmpty()) {
            String detail = label + ": " + output.format(text(), callFormat());
            throw failure(Check.OUTPUT_RULES, "violated the Outputs contract: " + broken, detail);
        }
        long before = digest;
        boolean hasChanged = readDigest() != before;
        if (isRestored) {
            return;
        }
        for (Invariant invariant : variant.invariants()) {
            if (invariant instanceof Invariant.OfOutput property) {
                invariant.require(this, () -> property.holds().test(OnDiskMachine.unwrap(machine), copyOutput(input)));
            } else if (hasChanged && invariant instanceof Invariant.OfState property) {
                invariant.require(this, () -> property.holds().test(OnDiskMachine.unwrap(machine)));
            }
        }
    }

    private Mismatch threw(Mutation kind, Throwable e, String where) {
        String broken = output.endThrown();
        if (!broken.isEmpty()) {
            return new Mismatch(
                    Check.OUTPUT_RULES, label, "'" + label + "' violated the Outputs contract: " + broken, e);
        }
        Check check = kind == Mutation.NONE ? Check.EXCEPTION : Check.MALFORMED_INPUT;
        return new Mismatch(check, label, "'" + label + "' threw on " + where + ": " + e, e);
    }

    private void place(byte[] bytes) {
        int end = inputOffset + bytes.length;
        if (end > buffer.length) {
            buffer = new byte[Math.max(end, 2 * buffer.length)];
            Arrays.fill(buffer, POISON);
            view = ByteBuffer.wrap(buffer).asReadOnlyBuffer();
        }
        System.arraycopy(bytes, 0, buffer, inputOffset, bytes.length);
        view.clear().position(inputOffset).limit(end);
        view.order(ByteOrder.BIG_ENDIAN);
    }

    /** Collects a snapshot, and detects a state machine that closes the stream. */
    private static final class SnapshotSink extends ByteArrayOutputStream {

        private boolean isClosed;

        @Override
        public void close() {
            isClosed = true;
        }
    }

    /** A context that is valid only during the call. */
    private static final class Context implements InputContext {

        private final Position position = new Position();
        private long clientId;
        private String caller = "";
        private int activeVersion;
        private Variant.Replays replays = Variant.Replays.NONE;
        private boolean isOpen;

        void open(Position now, long sender, String name) {
            caller = name;
            position.set(now);
            clientId = sender;
            isOpen = true;
        }

        void close() {
            isOpen = false;
        }

        @Override
        public long index() {
            return whileOpen().position.index;
        }

        @Override
        public long sequence() {
            return whileOpen().position.sequence;
        }

        @Override
        public long timestampNanos() {
            return whileOpen().position.timestampNanos;
        }

        @Override
        public long clientId() {
            return whileOpen().clientId;
        }

        @Override
        public String caller() {
            return whileOpen().caller;
        }

        @Override
        public int activeVersion() {
            return whileOpen().activeVersion;
        }

        @Override
        public boolean isReplay() {
            return whileOpen().replays.includes(position.sequence);
        }

        private Context whileOpen() {
            if (!isOpen) {
                throw new IllegalStateException("the context was used after the call that received it");
            }
            return this;
        }
    }
}
