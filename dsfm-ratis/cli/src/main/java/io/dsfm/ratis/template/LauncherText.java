package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * The launcher script of a project, which any version of {@code dsfm new} may have written and its user may have edited.
 *
 * <p>Threading: immutable.
 */
final class LauncherText {

    /** The {@link #checksum} of every released launcher, oldest first. Add one for each build tool when the template changes. */
    private static final Set<Long> RELEASED =
            Set.of(0xBCFCF6ABL, 0xF9F38F93L, 0xA5A3C4F4L, 0x67B59A8DL, 0x61F9CF12L, 0x2DFBB856L, 0xF76DAC04L);

    private static final Pattern JAR = Pattern.compile("(?m)^jar=\\$here/(?:target|build/libs)/([\\w.-]+)\\.jar$");
    private static final Pattern HOME = Pattern.compile("(?m)^(?:created|made)_by=((?:'[^']*+'|\\\\')++)$");

    /** One character per byte, which preserves any encoding. */
    private final String text;

    LauncherText(byte[] file) {
        text = new String(file, ISO_8859_1);
    }

    /** Returns this version's launcher for {@code JAR_NAME.jar}. */
    static byte[] current(BuildTool tool, String jarName, String home) throws IOException {
        return tool.adapt(OwnArtifacts.text("common/dsfm"))
                .replace("@application@", jarName)
                .replace("@quoted-home@", SampleFolder.quoted(home))
                .getBytes(UTF_8);
    }

    /** Returns the name of the project's jar if nothing else was edited, so that the script can be replaced. */
    Optional<String> jarNameIfUnedited() {
        Matcher jar = JAR.matcher(text);
        return jar.find() && RELEASED.contains(checksum()) ? Optional.of(jar.group(1)) : Optional.empty();
    }

    /** Ignores the two values that {@code dsfm new} fills in, and the line separators that Git may have converted. */
    private long checksum() {
        String withoutJar = JAR.matcher(text.replace("\r\n", "\n")).replaceFirst("");
        CRC32 checksum = new CRC32();
        checksum.update(HOME.matcher(withoutJar).replaceFirst("").getBytes(ISO_8859_1));
        return checksum.getValue();
    }

    /** Returns the script with another default for {@code DSFM_HOME}, or nothing if its user has rewritten that line. */
    Optional<byte[]> withHome(String home) {
        Matcher line = HOME.matcher(text);
        if (!line.find()) {
            return Optional.empty();
        }
        // The first launcher does not look into an archive's bin/.
        boolean needsBin = !text.contains("$home/bin") && Files.exists(Path.of(home, "bin", "dsfm"));
        String value =
                new String(SampleFolder.quoted(needsBin ? home + "/bin" : home).getBytes(UTF_8), ISO_8859_1);
        return Optional.of(
                (text.substring(0, line.start(1)) + value + text.substring(line.end(1))).getBytes(ISO_8859_1));
    }
}
