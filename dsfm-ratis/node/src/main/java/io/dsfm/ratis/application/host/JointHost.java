package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Comparison;
import io.dsfm.ratis.application.version.FindingsRecorder;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The node's proxy for a process that runs both versions of a shadow, and compares them there. Any number of entries takes
 * one round trip. The node polls for the verdicts, since a wake-up for each would cost as much as a round trip.
 *
 * <p>Failure: {@link MachineLostException} if the process exits or hangs, or if the later version cannot take the state in
 * it. The recorder then has every verdict up to that point.
 */
public final class JointHost implements Comparison {

    /** Room for the largest input with the largest output and its sent calls. */
    private static final int VERDICT_BYTES_MAX = 128 << 20;

    private final ComparedVersions versions;
    private final Handshake earlier;
    private final Handshake later;
    private final Options options;
    private final FindingsRecorder recorder;
    private final HostProcess process;
    private final Message request = new Message();
    private final Message answer = new Message();
    private long roundTrips;

    /**
     * What the process takes from the node's configuration.
     *
     * @param timeout for each input
     * @param keyDirectory where the process keeps the idempotency keys
     */
    public record Options(int outputBytesMax, Duration timeout, Path keyDirectory) {}

    /**
     * Whether two builds may share a process. Options for a process, such as its heap, are meant for one version, and two
     * builds on the class path would share their static fields.
     */
    public static boolean canRun(InstanceProfile baseline, InstanceProfile shadow) {
        boolean hasJar = baseline.jar() != null || shadow.jar() != null;
        return hasJar
                && ProcessOptions.DEFAULT.equals(baseline.process())
                && ProcessOptions.DEFAULT.equals(shadow.process());
    }

    /** Starts the process without waiting for it. */
    public JointHost(
            ComparedVersions versions,
            InstanceProfile baseline,
            InstanceProfile shadow,
            Options options,
            FindingsRecorder recorder)
            throws IOException {
        this.versions = versions;
        this.earlier = handshake(versions.earlier(), baseline, options.outputBytesMax());
        this.later = handshake(versions.later(), shadow, VERDICT_BYTES_MAX); // limits the messages, not the outputs
        this.options = options;
        this.recorder = recorder;
        this.process = HostProcess.start(shadow, HostCommand.ofJointHost(), () -> {});
    }

    private static Handshake handshake(StateMachineProvider provider, InstanceProfile profile, int outputBytesMax) {
        Path jar = profile.jar();
        return new Handshake(
                provider.application(),
                profile.variant(),
                profile.settings(),
                outputBytesMax,
                "",
                jar == null ? "" : jar.toAbsolutePath().toString(),
                /* readsMeasurements= */ false);
    }

    @Override
    public void open() throws IOException {
        try {
            process.handshake(later);
            if (!process.isAlive()) {
                throw new EOFException(); // too early for the new link to be told
            }
        } catch (IOException e) {
            throw process.lost(e);
        }
        send(earlier.write(request));
        send(request.begin(MessageType.VERSION)
                .putInt(versions.earlierVersion())
                .putInt(versions.later().specificationVersion())
                .putText(options.keyDirectory().toAbsolutePath().toString()));
        awaitDone(progress -> {}, /* isTimed= */ false);
    }

    @Override
    public void restoreSnapshot(int writtenBy, InputStream in) throws IOException {
        send(request.begin(MessageType.RESTORE).putInt(writtenBy));
        byte[] chunk = new byte[ChunkOutputStream.BYTES];
        for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
            send(request.begin(MessageType.PIECE).put(chunk, 0, length));
        }
        send(request.begin(MessageType.END));
        awaitDone(progress -> {}, /* isTimed= */ false);
    }

    @Override
    public Progress start(long comparedThrough) throws IOException {
        send(request.begin(MessageType.COMPARE_AFTER).putLong(comparedThrough));
        awaitDone(progress -> {}, /* isTimed= */ false);
        return progress();
    }

    @Override
    public void execute(List<InputBatch> entries, Listener listener) throws IOException {
        request.begin(MessageType.ENTRIES);
        for (InputBatch entry : entries) {
            request.putLong(entry.term()).putLong(entry.index()).putPrefixed(entry.bytes());
        }
        send(request);
        awaitDone(listener, /* isTimed= */ true);
    }

    private void send(Message message) {
        process.timeout(process.stateTimeout(options.timeout()));
        try {
            process.link().send(message);
        } catch (IOException e) {
            throw process.lost(e);
        }
    }

    /**
     * Receives messages through the end of a request.
     *
     * @param isTimed whether the timeout applies. It never does while the later version is restored
     */
    private void awaitDone(Listener listener, boolean isTimed) throws IOException {
        roundTrips++;
        while (true) {
            receive(isTimed && !recorder.isRestoring() ? options.timeout() : process.stateTimeout(options.timeout()));
            switch (answer.type()) {
                case VERDICT -> deliver();
                case EXECUTED -> listener.onExecuted(progress());
                case DONE -> {
                    return;
                }
                case VERSION -> throw new VersionException(answer.body().getInt());
                case FAILED -> throw new IOException(answer.readText());
                default -> throw process.lost(new IOException("unexpected response: type=" + answer.type()));
            }
        }
    }

    private void receive(Duration limit) {
        process.timeout(limit);
        try {
            process.link().poll(answer);
        } catch (IOException e) {
            throw process.lost(e);
        }
    }

    private void deliver() {
        try {
            VerdictPublisher.deliver(answer, recorder);
        } catch (IOException e) {
            throw process.lost(e);
        }
    }

    private Progress progress() {
        return new Progress(answer.body().getLong(), answer.body().getLong());
    }

    /** Returns how many requests the node has waited for. */
    long roundTrips() {
        return roundTrips;
    }

    @Override
    public int heapPercent() {
        return process.heapPercent();
    }

    @Override
    public long processId() {
        return process.pid();
    }

    @Override
    public long cpuMillis() {
        return Duration.ofNanos(process.cpuNanos()).toMillis();
    }

    @Override
    public void stop() {
        process.kill("its shadow was stopped");
    }

    @Override
    public void close() {
        process.kill("it is no longer needed");
        process.unmap();
    }
}
