package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds where a path is stored. Two containers can have different directories at one path, so the path does not tell. */
public final class MountTable {
    private static final Path OF_PROCESS = Path.of("/proc/self/mountinfo");
    private static final Pattern LINE =
            Pattern.compile("\\S+ \\S+ (?<device>\\S+) (?<root>\\S+) (?<point>\\S+) .*? - (?<source>.*)");

    private MountTable() {}

    /** Names the file system of an absolute path, and the path within it. The file need not exist. */
    public static String locate(Path path) throws IOException {
        boolean hasTable = Files.isReadable(OF_PROCESS);
        return locate(path, hasTable ? new String(Files.readAllBytes(OF_PROCESS), StandardCharsets.UTF_8) : "");
    }

    static String locate(Path path, String table) {
        String escaped = path.toString().replace(" ", "\\040") + "/";
        String location = escaped;
        int longest = 0;
        for (Matcher mount :
                table.lines().map(LINE::matcher).filter(Matcher::matches).toList()) {
            String point = withSlash(mount.group("point"));
            if (escaped.startsWith(point) && point.length() >= longest) { // a later mount hides an earlier one
                longest = point.length();
                // The source's options tell overlay file systems apart, whose device numbers are reused.
                location = mount.group("device") + " " + mount.group("source") + " " + withSlash(mount.group("root"))
                        + escaped.substring(longest);
            }
        }
        return location;
    }

    private static String withSlash(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }
}
