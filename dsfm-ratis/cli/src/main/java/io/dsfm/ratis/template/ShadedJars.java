package io.dsfm.ratis.template;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the shaded jars, with which a program embeds a node. The distribution has them in {@code embed/}. A clone builds
 * them on demand, since no other command should wait for that.
 *
 * <p>Threading: stateless.
 */
final class ShadedJars {

    /** Each depends on the one before it. */
    private static final List<String> MODULES = List.of("client", "node", "api-port");

    private static final String SOURCES = "dsfm-ratis/dist/shaded/";

    private ShadedJars() {}

    /**
     * Returns the jars by artifact id, in the order of their dependencies.
     *
     * @param home DSFM's installation directory; empty if unknown
     */
    static Map<String, Path> find(String home, String version) throws IOException {
        if (home.isEmpty()) {
            throw new IOException("DSFM's directory is unknown, because this command was not started by its launcher");
        }
        boolean isClone = Files.isDirectory(Path.of(home, SOURCES));
        if (isClone) {
            build(home);
        }
        Map<String, Path> jars = new LinkedHashMap<>();
        for (String module : MODULES) {
            String directory = isClone ? SOURCES + module + "/target" : "embed";
            Path jar = Path.of(home, directory, "dsfm-" + module + "-" + version + ".jar");
            if (!Files.isRegularFile(jar)) {
                throw new IOException(jar + " is missing, so this is not a complete distribution of DSFM");
            }
            jars.put("dsfm-" + module, jar);
        }
        return jars;
    }

    private static void build(String home) throws IOException {
        Process maven = new ProcessBuilder(home + "/.mvn/build", SOURCES + MODULES.get(MODULES.size() - 1))
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.INHERIT)
                .start();
        try {
            if (maven.waitFor() != 0) {
                throw new IOException("the build of the shaded jars in " + home + " failed, see above");
            }
        } catch (InterruptedException e) {
            maven.destroy();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while building the shaded jars");
        }
    }
}
