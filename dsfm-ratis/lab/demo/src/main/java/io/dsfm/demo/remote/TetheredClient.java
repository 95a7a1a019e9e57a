package io.dsfm.demo.remote;

import io.dsfm.demo.check.ResultCodec;
import io.dsfm.demo.load.GroupEntry;
import io.dsfm.demo.load.OrderEntry;
import io.dsfm.demo.load.Outstanding;
import io.dsfm.demo.load.Outstanding.Input;
import io.dsfm.demo.remote.Frame.Kind;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * The main class of a client process. It submits the inputs from standard input and reports their results on standard
 * output. It exits as soon as standard input closes, so it cannot outlive its parent.
 *
 * <p>Threading: the main thread only reads, so that it notices the end of input. Resuming runs on a separate thread,
 * and results arrive on the group client's thread.
 */
final class TetheredClient implements OrderEntry.Receiver {

    /** The same exit status as after SIGKILL. */
    private static final int ORPHANED = 137;

    private static final int FAILED = 1;

    private final FramePublisher out = new FramePublisher(new FileOutputStream(FileDescriptor.out), "frames");
    private final OrderEntry entry;

    private TetheredClient(ClientOptions options) {
        this.entry = new GroupEntry(options, GroupClient::connect, this);
    }

    static List<String> arguments(ClientOptions options) {
        List<String> arguments = new ArrayList<>(List.of(
                options.group(),
                Long.toString(options.clientId()),
                Integer.toString(options.window()),
                options.deadline().toString()));
        options.addresses().forEach(address -> arguments.add(address.toString()));
        return arguments;
    }

    static ClientOptions options(List<String> arguments) {
        return new ClientOptions(
                arguments.stream().skip(4).map(HostPort::parse).toList(),
                arguments.get(0),
                Long.parseLong(arguments.get(1)),
                Integer.parseInt(arguments.get(2)),
                Duration.parse(arguments.get(3)));
    }

    @SuppressWarnings("CatchAndPrintStackTrace") // standard error is the log
    public static void main(String[] arguments) {
        System.setOut(System.err); // standard output is reserved for frames
        int status = FAILED;
        try {
            new TetheredClient(options(Arrays.asList(arguments))).run();
            status = ORPHANED;
        } catch (IOException | RuntimeException e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** Returns when standard input closes. */
    private void run() throws IOException {
        for (Frame frame = Frame.read(System.in); frame != null; frame = Frame.read(System.in)) {
            switch (frame.kind()) {
                case RESUME -> resume(frame);
                case SUBMIT -> entry.submit(frame.number(), frame.payload());
                case RESUMED, RELEASED, SETTLED, FAILED ->
                    throw new IllegalStateException("unexpected frame from parent: kind=" + frame.kind());
            }
        }
    }

    private void resume(Frame frame) throws IOException {
        int count = ByteBuffer.wrap(frame.payload()).getInt();
        List<Input> inputs = new ArrayList<>(count);
        while (inputs.size() < count) {
            Frame input = Frame.read(System.in);
            if (input == null) {
                throw new EOFException("standard input closed before all outstanding inputs were received");
            }
            inputs.add(new Input(input.number(), input.payload()));
        }
        Outstanding outstanding = new Outstanding(inputs, frame.number());
        Daemons.start("resuming", () -> resume(outstanding));
    }

    /** The parent sends no further input until it receives the reply. */
    private void resume(Outstanding outstanding) {
        try {
            out.publish(new Frame(Kind.RESUMED, entry.resume(outstanding)));
        } catch (IOException | InterruptedException | ExecutionException | TimeoutException | RuntimeException e) {
            onEnded(e);
        }
    }

    @Override
    public void onReleased(long requestNumber, Result result) {
        out.publish(new Frame(Kind.RELEASED, requestNumber, ResultCodec.encode(result)));
    }

    @Override
    public void onSettled(long requestNumber, Result result) {
        out.publish(new Frame(Kind.SETTLED, requestNumber, ResultCodec.encode(result)));
    }

    @Override
    public void onFailed(long requestNumber, Throwable cause) {
        out.publish(new Frame(Kind.FAILED, requestNumber, cause.toString().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void onEnded(Throwable cause) {
        onFailed(ClientProcess.ALL, cause);
    }
}
