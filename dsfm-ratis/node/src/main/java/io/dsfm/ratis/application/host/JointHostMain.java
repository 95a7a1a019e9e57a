package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Comparison.Progress;
import io.dsfm.ratis.application.version.VersionPair;
import io.dsfm.ratis.core.base.key.KeyStorageException;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The entry point of the process behind a {@link JointHost}. It runs both versions of a shadow, each with its own classes.
 *
 * <p>Threading: the main thread runs both state machines.
 */
public final class JointHostMain {

    private final Link link;
    private final VersionPair pair;
    private final Message answer = new Message();

    private JointHostMain(Link link, VersionPair pair) {
        this.link = link;
        this.pair = pair;
    }

    /** Runs the host. There are no arguments, since the node's first messages say what to run. */
    public static void main(String[] arguments) {
        HostMain.serve(JointHostMain::run);
    }

    private static void run(InputStream in, OutputStream out) throws IOException {
        PipeLink pipe = new PipeLink(in, out);
        Message message = new Message();
        pipe.receive(message);
        Handshake later = Handshake.read(message);
        SharedMemory memory = SharedMemory.open(Path.of(later.memory()));
        HostMain.startNodeWatch(memory);
        pipe.send(message.begin(MessageType.WELCOME).putPairs(Map.of(Handshake.MEMORY, Boolean.toString(true))));
        Link link = MemoryLink.ofProcess(memory, in, out);
        try (VersionPair pair = open(link, later)) {
            JointHostMain host = new JointHostMain(link, pair);
            link.send(message.begin(MessageType.DONE));
            while (true) {
                link.receive(message);
                host.on(message);
            }
        }
    }

    private static VersionPair open(Link link, Handshake later) throws IOException {
        Message message = new Message();
        link.receive(message);
        Handshake earlier = Handshake.read(message);
        link.receive(message);
        int earlierVersion = message.body().getInt();
        int laterVersion = message.body().getInt();
        Path keyDirectory = Path.of(message.readText());
        ComparedVersions versions =
                new ComparedVersions(find(earlier), "earlier", earlierVersion, find(later), "later");
        if (versions.later().specificationVersion() != laterVersion) {
            throw new IOException("the jar implements another specification version: version="
                    + versions.later().specificationVersion() + ", accepted: " + laterVersion);
        }
        return new VersionPair(
                versions,
                machines(versions.earlier(), earlier).get(),
                machines(versions.later(), later),
                earlier.outputBytesMax(),
                new KeyFile(keyDirectory),
                new VerdictPublisher(link),
                System::nanoTime);
    }

    private static StateMachineProvider find(Handshake build) throws IOException {
        return Variants.find(build.application(), build.variant(), build.jar());
    }

    private static Supplier<StateMachine> machines(StateMachineProvider provider, Handshake build) {
        HostWatch watch = new HostWatch();
        HostMain.startCallWatch(watch, provider.callTimeLimit());
        return () -> {
            StateMachine machine = provider.create(build.settings());
            watch.watch(machine);
            return machine;
        };
    }

    /** Reports the failures of the earlier version. Anything else ends the process. */
    private void on(Message message) throws IOException {
        try {
            switch (message.type()) {
                case RESTORE -> restoreSnapshot(message);
                case COMPARE_AFTER -> pair.onRestored(message.body().getLong());
                case ENTRIES -> execute(message);
                default -> throw new IOException("unexpected message for a shadow's process: " + message.type());
            }
            sendProgress(MessageType.DONE);
        } catch (VersionException e) {
            link.send(answer.begin(MessageType.VERSION).putInt(e.version()));
        } catch (IOException | ExecutionException | MachineLostException | KeyStorageException e) {
            link.send(answer.begin(MessageType.FAILED).putText(Host.shortened(String.valueOf(e.getMessage()))));
        }
    }

    private void restoreSnapshot(Message message) throws IOException {
        int writtenBy = message.body().getInt();
        ChunkInputStream chunks = new ChunkInputStream(link, message);
        try {
            pair.replica().restoreSnapshot(writtenBy, new BufferedInputStream(chunks));
        } finally {
            chunks.drain();
        }
    }

    private void execute(Message message) throws IOException {
        ByteBuffer body = message.body();
        while (body.hasRemaining()) {
            pair.executeReleased(InputBatchCodec.decode(body.getLong(), body.getLong(), message.readPrefixed()));
            sendProgress(MessageType.EXECUTED);
        }
    }

    private void sendProgress(MessageType type) throws IOException {
        Progress progress = pair.progress();
        link.send(answer.begin(type).putLong(progress.index()).putLong(progress.sequence()));
    }
}
