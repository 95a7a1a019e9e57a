package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Standard output that reports failed writes, such as a full disk or a closed pipe, as an {@link OutputException}.
 *
 * <p>Threading: not thread-safe.
 */
public final class StandardOutput extends OutputStream {

    private final OutputStream out;
    private final boolean isPipe;

    /** With {@code isPipe}, any failure counts as a closed pipe, whatever the language of the error message. */
    public StandardOutput(OutputStream out, boolean isPipe) {
        this.out = out;
        this.isPipe = isPipe;
    }

    public static OutputStream bytes() {
        return new BufferedOutputStream(new StandardOutput(new FileOutputStream(FileDescriptor.out), isPipe()));
    }

    /** For bulk output, which may go to a file on a node's disk. */
    public static OutputStream pacedBytes() {
        var control = new WriteControl(Files.isRegularFile(Path.of("/dev/stdout")));
        OutputStream paced = control.to(new FileOutputStream(FileDescriptor.out).getChannel());
        return new BufferedOutputStream(new StandardOutput(paced, isPipe()));
    }

    private static boolean isPipe() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().startsWith("pipe:");
        } catch (IOException e) {
            return false; // not Linux
        }
    }

    /**
     * Returns standard output as a writer. {@link System#out} is left alone, so that prints from state machines neither
     * block nor fail.
     */
    public static PrintWriter text() {
        return new PrintWriter(new OutputStreamWriter(bytes(), Charset.defaultCharset()), true);
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            boolean isBrokenPipe =
                    String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
            throw new OutputException(e, isPipe || isBrokenPipe);
        }
    }
}
