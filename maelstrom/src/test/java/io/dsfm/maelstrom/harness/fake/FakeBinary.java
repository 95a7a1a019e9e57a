package io.dsfm.maelstrom.harness.fake;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A program that is a {@link FakeNode}. */
public final class FakeBinary {

    private FakeBinary() {}

    /** Writes it; it replaces itself by the JVM, as a real one must. */
    public static Path write(Path directory, Wrong wrong) throws IOException, InterruptedException {
        return writeScript(
                directory.resolve("fake-" + wrong),
                "#!/bin/sh\n"
                        + "export DSFM_FAKE_WRONG=" + wrong.name() + "\n"
                        + "exec '" + String.join("' '", FakeCommand.words()) + "'\n");
    }

    /**
     * Writes an executable script through another process. If this JVM opened the file, a child of a concurrent test
     * could inherit the descriptor, and the script would fail to start with "Text file busy".
     */
    public static Path writeScript(Path path, String text) throws IOException, InterruptedException {
        Path source = Files.writeString(path.resolveSibling(path.getFileName() + ".txt"), text);
        Process copy = new ProcessBuilder("cp", source.toString(), path.toString()).start();
        if (copy.waitFor() != 0) {
            throw new IOException("cannot write the script: file=" + path);
        }
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        return path;
    }
}
