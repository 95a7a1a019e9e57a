package io.dsfm.ratis.config;

import io.dsfm.ratis.config.InstanceProfile.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entry of {@code variants} that is a mapping rather than just a name.
 *
 * <p>Threading: stateless; checks the file system for the configured JDK.
 */
final class InstanceProfileReader {

    private static final Pattern OPTION = Pattern.compile("-.+");
    private static final Pattern WORD = Pattern.compile("(?s).+");
    private static final Pattern PERCENT = Pattern.compile("([1-8][0-9]|9[0-5])%");
    private static final Pattern SETTING = Pattern.compile("[a-zA-Z0-9._-]{1,64}");
    private static final Pattern NAME = Pattern.compile("[a-z0-9.-]{1,64}");
    private static final String NAME_RULE = "1 to 64 characters of a-z, 0-9, '.' and '-'";
    private static final String NONE = "none";
    private static final int MAX_WORDS = 64;
    private static final String JAR = "the path of a jar or class directory";
    private static final String JAVA = "the home directory of JDK 17 or later";

    private InstanceProfileReader() {}

    /** Returns null if the variant name is missing or invalid. Other invalid values are reported and omitted. */
    static @Nullable InstanceProfile read(YamlSection section, ConfigPaths paths) {
        String variant = section.text("variant", NodeConfigReader.LABEL, NodeConfigReader.LABEL_RULE);
        String name = section.text("name", NAME, NAME_RULE, "");
        Path jar = section.has("jar") ? paths.read(section, "jar", JAR) : null;
        Map<String, String> settings =
                section.section("settings").texts(SETTING, "1 to 64 characters of a-z, A-Z, 0-9, '.', '_' and '-'");
        Role role = role(section);
        ProcessOptions options = process(section, role, paths);
        if (jar != null && options != null && !options.command().isEmpty()) {
            section.reject("jar", jar, "either jar or process.command, not both");
        }
        section.end();
        return variant == null ? null : new InstanceProfile(variant, name, settings, options, jar, role);
    }

    private static Role role(YamlSection section) {
        if (section.isText("role", "candidate")) { // the deprecated name of "shadow"
            return Role.SHADOW;
        }
        return section.choice("role", List.of("full", "shadow"), "full").equals("shadow") ? Role.SHADOW : Role.FULL;
    }

    /** A shadow runs out of process by default, because nothing else limits its memory. */
    private static @Nullable ProcessOptions process(YamlSection section, Role role, ConfigPaths paths) {
        if (section.isText("process", NONE)) {
            return null;
        }
        YamlSection process = section.sectionIfGiven("process");
        if (process != null) {
            return process(process, paths);
        }
        return role == Role.SHADOW ? ProcessOptions.DEFAULT : null;
    }

    private static ProcessOptions process(YamlSection section, ConfigPaths paths) {
        Path java = section.has("java") ? paths.read(section, "java", JAVA) : null;
        if (java != null && !Files.isExecutable(ProcessOptions.program(java))) {
            section.reject("java", java, JAVA + ", containing an executable bin/java");
        }
        List<String> options = section.texts("options", MAX_WORDS, OPTION, "a JVM option, such as -Xmx2g");
        List<String> command =
                section.texts("command", MAX_WORDS, WORD, "a string: first the program, then its arguments");
        String percent = section.text("replace-at", PERCENT, "a share of the heap from 10% to 95%", "");
        boolean hasJvmSettings = java != null || !options.isEmpty() || !percent.isEmpty();
        if (!command.isEmpty() && hasJvmSettings) {
            section.reject("command", command.get(0), "either command, or java, options and replace-at");
        }
        section.end();
        int replaceAt = percent.isEmpty() ? ProcessOptions.NEVER : Integer.parseInt(percent.replace("%", ""));
        return new ProcessOptions(java, options, command, replaceAt);
    }
}
