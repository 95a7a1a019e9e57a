package io.dsfm.demo;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Standard output, and whether it is a terminal. */
final class Terminal {

    private Terminal() {}

    /** Always UTF-8, whatever the locale: the plots need it, and nearly every terminal supports it. */
    static PrintWriter output() {
        return new PrintWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8), true);
    }

    /** Whether a write failed, for example on a full disk. A closed pipe does not count. */
    static boolean hasFailed() {
        return System.out.checkError() && !target().startsWith("pipe:");
    }

    /**
     * Whether standard output is a terminal. {@link System#console()} would also require standard input to be one, and
     * is unreliable from JDK 22 on.
     */
    static boolean present() {
        String target = target();
        return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
    }

    /** The file that standard output refers to. Empty on systems other than Linux, which then get plain lines. */
    private static String target() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
        } catch (IOException e) {
            return "";
        }
    }

    /** Whether to use colours; see no-color.org. */
    static boolean coloured() {
        return present() && System.getenv("NO_COLOR") == null && !"dumb".equals(System.getenv("TERM"));
    }
}
