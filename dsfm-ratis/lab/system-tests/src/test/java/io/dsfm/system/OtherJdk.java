package io.dsfm.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a second JDK for a group that mixes Java versions. */
final class OtherJdk {

    /** The system property that names the JDK's directory, in place of the search. */
    private static final String PROPERTY = "dsfm.test.other-jdk";

    private static final int OLDEST_VERSION = 17;
    private static final int UNKNOWN_VERSION = 0;
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

    private OtherJdk() {}

    /** Returns the newest JDK of another version that is installed beside the running JDK, or else the running JDK. */
    static Path find() throws IOException {
        Path own = Path.of(System.getProperty("java.home"));
        String named = System.getProperty(PROPERTY, "");
        Path other = named.isEmpty() ? newestBeside(own) : Path.of(named).toAbsolutePath();
        System.out.println(
                other.equals(own)
                        ? "no other JDK found, so all nodes run on " + own + "; name one with -D" + PROPERTY
                        : "the nodes run on " + own + " and " + other);
        return other;
    }

    private static Path newestBeside(Path own) throws IOException {
        Path newest = own;
        int newestVersion = OLDEST_VERSION - 1;
        try (Stream<Path> siblings = Files.list(own.getParent())) {
            for (Path sibling : siblings.sorted().toList()) {
                int version = versionOf(sibling);
                if (version > newestVersion && version != Runtime.version().feature()) {
                    newest = sibling;
                    newestVersion = version;
                }
            }
        }
        return newest;
    }

    private static int versionOf(Path home) throws IOException {
        Path release = home.resolve("release");
        if (!Files.isReadable(release) || !Files.isExecutable(home.resolve("bin/java"))) {
            return UNKNOWN_VERSION;
        }
        Matcher version = VERSION.matcher(Files.readString(release));
        return version.find() ? Integer.parseInt(version.group(1)) : UNKNOWN_VERSION;
    }
}
