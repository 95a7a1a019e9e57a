package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The {@code gradle.properties} of a project. Its build script is a program, so that is only read.
 *
 * <p>Threading: not thread-safe.
 */
final class GradleFile implements BuildFile {

    static final String NAME = "gradle.properties";

    private static final String VERSION = "dsfmVersion";
    private static final String PROTOBUF = "protobufVersion";
    private static final Pattern ARTIFACT = Pattern.compile("io\\.dsfm:([\\w-]+)");
    private static final Pattern JAR = Pattern.compile("archiveFileName\\s*=\\s*['\"]([\\w.-]+)\\.jar['\"]");

    private final String script;
    private final String previous;
    /** One character per byte, which preserves any encoding. */
    private String text;

    GradleFile(Path project) throws IOException, NotAProjectException {
        text = Files.readString(project.resolve(NAME), ISO_8859_1);
        previous = property(VERSION)
                .orElseThrow(() -> new NotAProjectException(NAME + " has no property " + VERSION))
                .group(1);
        StringBuilder scripts = new StringBuilder();
        for (String name : List.of("build.gradle", "build.gradle.kts")) {
            if (Files.isRegularFile(project.resolve(name))) {
                scripts.append(Files.readString(project.resolve(name), ISO_8859_1));
            }
        }
        script = scripts.toString();
    }

    /** Returns the definition that counts, which is the last. The value is group 1. */
    private Optional<MatchResult> property(String name) {
        return Pattern.compile("(?m)^(?:\\xEF\\xBB\\xBF)?[ \\t]*" + name + "[ \\t]*[=:][ \\t]*(\\S+)")
                .matcher(text)
                .results()
                .reduce((earlier, later) -> later);
    }

    @Override
    public BuildTool tool() {
        return BuildTool.GRADLE;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        return previous;
    }

    private List<String> artifacts() {
        return ARTIFACT.matcher(script)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
    }

    @Override
    public boolean dependsOn(String artifact) {
        return artifacts().contains(artifact);
    }

    @Override
    public String jarName() {
        return JAR.matcher(script)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("application");
    }

    @Override
    public void update(String version, boolean isService, Set<String> provided, Notes notes) throws IOException {
        if (!previous.equals(version)) {
            set(VERSION, version, notes);
        }
        for (String artifact : artifacts()) {
            if (!provided.contains(artifact)) {
                notes.warnings()
                        .add("repository/ does not provide " + artifact + "; Gradle must find " + version
                                + " of it in another repository, see docs/reference/public-api.md");
            }
        }
        if (isService) {
            raiseProtobuf(SampleFolder.versions().getProperty("protobuf"), notes);
        }
    }

    /** The library's generated code refuses to run on an older Protobuf. A newer one is the user's choice. */
    private void raiseProtobuf(String required, Notes notes) {
        Optional<MatchResult> found = property(PROTOBUF);
        if (found.isEmpty()) {
            notes.warnings()
                    .add(NAME + " has no " + PROTOBUF + "; make sure that protobuf-java is " + required + " or newer");
        } else if (BuildFile.isOlder(found.get().group(1), required)) {
            set(PROTOBUF, required, notes);
        }
    }

    private void set(String name, String value, Notes notes) {
        MatchResult found = property(name).orElseThrow();
        notes.changes().add(NAME + ": changed " + name + " from " + found.group(1) + " to " + value);
        text = text.substring(0, found.start(1)) + value + text.substring(found.end(1));
    }

    /** {@link PreviousLibraries} searches the scripts. */
    @Override
    public boolean stillUses(String version) {
        return text.lines().anyMatch(line -> line.strip().matches("[\\w.-]+\\s*[=:]\\s*" + Pattern.quote(version)));
    }

    @Override
    public byte[] bytes() {
        return text.getBytes(ISO_8859_1);
    }
}
