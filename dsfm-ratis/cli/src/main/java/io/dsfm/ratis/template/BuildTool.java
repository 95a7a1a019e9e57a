package io.dsfm.ratis.template;

import java.util.List;
import java.util.Locale;

/** The tool that builds a project. */
public enum BuildTool {
    MAVEN("mvn package", "target", List.of("pom.xml")),
    GRADLE("gradle build", "build/libs", List.of("settings.gradle", "gradle.properties", "build.gradle"));

    private final String command;
    private final String jarDirectory;

    @SuppressWarnings("ImmutableEnumChecker") // an immutable list
    final List<String> buildFiles;

    BuildTool(String command, String jarDirectory, List<String> buildFiles) {
        this.command = command;
        this.jarDirectory = jarDirectory;
        this.buildFiles = buildFiles;
    }

    /** Returns the name that users write. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the command that tests a project and builds its jar. */
    public String command() {
        return command;
    }

    public String jarDirectory() {
        return jarDirectory;
    }

    /** Adapts a template to this tool. A line that starts with a tool's label, as in {@code @maven@}, is only for that tool. */
    String adapt(String template) {
        String text = template.replace("@" + label() + "@", "");
        for (BuildTool other : values()) {
            text = text.replaceAll("(?m)^@" + other.label() + "@.*\n", "");
        }
        return text.replace("@build@", command).replace("@jar-directory@", jarDirectory);
    }
}
