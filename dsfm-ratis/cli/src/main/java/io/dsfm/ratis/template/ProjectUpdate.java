package io.dsfm.ratis.template;

import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.template.PomText.Element;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Updates a project that any version of {@code dsfm new} created to this version. It writes only DSFM's libraries in
 * {@code repository/}, the launcher, and single values in {@code pom.xml}.
 *
 * <p>Failure: the POM changes last, and the previous libraries are deleted only then. The project therefore builds even if
 * the process is killed, and another run completes the update.
 *
 * <p>Threading: not thread-safe.
 */
public final class ProjectUpdate {

    private static final String LIBRARIES = PreviousLibraries.FOLDER;
    private static final String VERSION_REFERENCE = "${dsfm.version}";
    private static final String LOCAL_URL = ".*\\$\\{(project\\.)?base(dir|Uri)}/?repository/?";

    private final Path directory;
    private final PomText pom;
    private final Element versionProperty;
    /** The artifact ids that this update provides. */
    private final Set<String> artifacts = new TreeSet<>();

    private final List<String> changes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * What an update did.
     *
     * @param changes one line for each change; empty if the project was up to date
     * @param warnings what the user must check or change
     * @param hasNewLibraries whether the project must be built again
     */
    public record Report(
            String version, boolean isService, boolean hasNewLibraries, List<String> changes, List<String> warnings) {}

    private ProjectUpdate(Path directory) throws IOException, NotAProjectException {
        this.directory = directory;
        if (!Files.isRegularFile(directory.resolve("pom.xml"))) {
            throw new NotAProjectException(
                    Files.isDirectory(directory) ? "it has no pom.xml" : "it is not a directory");
        }
        pom = new PomText(Files.readAllBytes(directory.resolve("pom.xml")));
        versionProperty = pom.first("project/properties/dsfm\\.version")
                .orElseThrow(() -> new NotAProjectException("pom.xml has no property dsfm.version"));
        if (!Files.isRegularFile(directory.resolve("dsfm")) && !Files.isDirectory(directory.resolve(LIBRARIES))) {
            throw new NotAProjectException("it has neither the launcher dsfm nor " + LIBRARIES);
        }
    }

    /**
     * Updates the project in a directory.
     *
     * @param home DSFM's installation directory, for the launcher; empty if unknown
     */
    public static Report run(Path directory, String home) throws IOException, NotAProjectException {
        return new ProjectUpdate(directory).apply(home);
    }

    private Report apply(String home) throws IOException, NotAProjectException {
        boolean isService = Files.isDirectory(directory.resolve(LIBRARIES).resolve("dsfm-service"))
                || ownDependencies().stream()
                        .anyMatch(one -> pom.value(one, "artifactId").equals("dsfm-service"));
        Properties versions = SampleFolder.versions();
        Sample lowLevel = Files.isDirectory(directory.resolve("fix-gateway")) ? Sample.MATCHING_ENGINE : Sample.COUNTER;
        ProjectRepository repository =
                new ProjectRepository(isService ? Sample.LEDGER : lowLevel, versions.getProperty("version"));
        String previous = pom.value(versionProperty);
        String version = repository.version();
        requireReplaceable(previous, version);
        boolean hasNewLibraries;
        try (FileChanges files = new FileChanges()) {
            hasNewLibraries = stageLibraries(repository, files);
            stageLauncher(home, files);
            setVersion(previous, version);
            if (isService) {
                raiseProtobuf(versions.getProperty("protobuf"));
            }
            addTestOptions(versions.getProperty("jvm-opens"));
            addRepository();
            hasNewLibraries |= files.stage(directory.resolve("pom.xml"), pom.bytes());
            files.commit();
        }
        makeLauncherExecutable();
        if (!previous.equals(version)) {
            deleteLibraries(previous);
        }
        return new Report(version, isService, hasNewLibraries, List.copyOf(changes), List.copyOf(warnings));
    }

    private static void requireReplaceable(String previous, String version) throws NotAProjectException {
        if (previous.contains("${")) {
            throw new NotAProjectException("dsfm.version in pom.xml is " + previous, "the version itself");
        }
        if (Arrays.compare(numbers(previous), numbers(version)) > 0) {
            throw new NotAProjectException(
                    "it uses DSFM " + previous + ", which is newer than this command",
                    "a project of DSFM " + version + " or earlier");
        }
    }

    private List<Element> ownDependencies() {
        return pom.all(".*/dependencies/dependency").stream()
                .filter(dependency -> pom.value(dependency, "groupId").equals("io.dsfm"))
                .toList();
    }

    private boolean stageLibraries(ProjectRepository repository, FileChanges files) throws IOException {
        boolean isChanged = false;
        try (TemporaryDirectory temporary = TemporaryDirectory.create("update")) {
            Path scratch = temporary.path();
            repository.write(scratch.resolve("repository"));
            for (Path artifact : FileTree.list(scratch.resolve(LIBRARIES), "*")) {
                artifacts.add(artifact.getFileName().toString());
            }
            for (Path file : FileTree.files(scratch)) {
                isChanged |= files.stage(directory.resolve(scratch.relativize(file)), Files.readAllBytes(file));
            }
        }
        if (isChanged) {
            changes.add("repository/: added the libraries of " + repository.version());
        }
        return isChanged;
    }

    /** The update is complete by now, so a failure is only a warning. */
    private void deleteLibraries(String version) {
        PreviousLibraries libraries = new PreviousLibraries(directory, version);
        try {
            List<Path> users = new ArrayList<>(libraries.users());
            if (isUsedThroughAnotherProperty(version)) {
                users.add(Path.of("pom.xml"));
            }
            if (!users.isEmpty()) {
                warnings.add(version + " is still named in " + users
                        + ", so repository/ keeps its libraries; change DSFM's version there too");
            } else if (libraries.delete(artifacts)) {
                changes.add("repository/: deleted the libraries of " + version);
            }
        } catch (IOException e) {
            warnings.add("the libraries of " + version + " in repository/ could not be deleted: " + e);
        }
    }

    private boolean isUsedThroughAnotherProperty(String version) {
        return ownDependencies().stream()
                .map(dependency -> pom.value(dependency, "version"))
                .filter(value -> value.matches("\\$\\{.+}") && !value.equals(VERSION_REFERENCE))
                .map(reference -> reference.substring("${".length(), reference.length() - 1))
                .flatMap(name -> pom.all(".*/properties/" + Pattern.quote(name)).stream())
                .anyMatch(property -> pom.value(property).equals(version));
    }

    private void stageLauncher(String home, FileChanges files) throws IOException {
        Path file = directory.resolve("dsfm");
        if (home.isEmpty()) {
            warnings.add("the launcher dsfm is unchanged, because this command was not started by DSFM's own launcher");
        } else if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            files.stage(file, LauncherText.current(jarName(), home));
            changes.add("dsfm: created; it runs the DSFM in " + home);
        } else {
            stageExistingLauncher(file, home, files);
        }
    }

    private void stageExistingLauncher(Path file, String home, FileChanges files) throws IOException {
        LauncherText launcher = new LauncherText(Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0]);
        Optional<String> jarName = launcher.jarNameIfUnedited();
        if (jarName.isPresent()) {
            if (files.stage(file, LauncherText.current(jarName.get(), home))) {
                changes.add("dsfm: replaced; it runs the DSFM in " + home);
            }
            return;
        }
        Optional<byte[]> redirected = launcher.withHome(home);
        if (redirected.isEmpty()) {
            warnings.add("the launcher dsfm is your own, and is unchanged; make sure that it runs the DSFM in " + home);
        } else if (files.stage(file, redirected.get())) {
            changes.add("dsfm: kept with your edits; it runs the DSFM in " + home
                    + ". To get this version's launcher instead, delete the file and repeat this command");
        }
    }

    /** A new file is not executable, and neither is one from a ZIP file or from Windows. */
    private void makeLauncherExecutable() {
        Path file = directory.resolve("dsfm");
        if (Files.isRegularFile(file)
                && !Files.isExecutable(file)
                && !file.toFile().setExecutable(true, false)) {
            warnings.add("the launcher dsfm is not executable; run: chmod +x dsfm");
        }
    }

    private String jarName() {
        return pom.all("project/build/finalName").stream()
                .map(pom::value)
                .filter(ProjectUpdate::isPlainName)
                .findFirst()
                .or(() -> pom.first("project/artifactId").map(pom::value).filter(ProjectUpdate::isPlainName))
                .orElse("application");
    }

    private static boolean isPlainName(String name) {
        return name.matches("[\\w.-]+");
    }

    private void setVersion(String previous, String version) {
        for (Element property : pom.all(".*/properties/dsfm\\.version")) { // a profile may repeat it
            if (!previous.equals(version) && pom.value(property).equals(previous)) {
                set(property, "dsfm.version", version);
            }
        }
        for (Element dependency : ownDependencies()) {
            String artifact = pom.value(dependency, "artifactId");
            Optional<Element> own = pom.child(dependency, "version");
            String value = own.map(pom::value).orElse(VERSION_REFERENCE);
            if (!value.equals(VERSION_REFERENCE) && !value.equals(version)) {
                if (own.isPresent() && value.equals(previous)) {
                    set(own.get(), "the version of " + artifact, VERSION_REFERENCE);
                } else {
                    warnings.add(
                            "pom.xml keeps " + artifact + " at " + value + "; change that to " + VERSION_REFERENCE);
                }
            }
            if (!artifacts.contains(artifact)) {
                warnings.add("repository/ does not provide " + artifact + "; Maven must find " + version
                        + " of it in another repository, see docs/reference/public-api.md");
            }
        }
    }

    /** The library's generated code refuses to run on an older Protobuf. A newer one is the user's choice. */
    private void raiseProtobuf(String required) {
        List<Element> properties = pom.all(".*/properties/protobuf\\.version").stream()
                .filter(element -> numbers(pom.value(element)).length > 0)
                .toList();
        if (properties.isEmpty()) {
            warnings.add(
                    "pom.xml has no plain protobuf.version; make sure that protobuf-java is " + required + " or newer");
        }
        for (Element property : properties) {
            if (Arrays.compare(numbers(pom.value(property)), numbers(required)) < 0) {
                set(property, "protobuf.version", required);
            }
        }
    }

    /** Returns the numbers with which a version starts. */
    private static int[] numbers(String version) {
        return Arrays.stream(version.split("[.-]", -1))
                .takeWhile(part -> part.matches("\\d{1,9}"))
                .limit(3) // a checksum may follow
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    private void set(Element element, String name, String value) {
        changes.add("pom.xml: changed " + name + " from " + pom.value(element) + " to " + value);
        pom.setValue(element, value);
    }

    /** Projects of 1.0 ran their tests without the options that Agrona needs. A user's own options, or a parent's, stay. */
    private void addTestOptions(String options) {
        boolean hasSurefire = pom.all("project/build/plugins/plugin").stream()
                .anyMatch(plugin -> pom.value(plugin, "artifactId").equals("maven-surefire-plugin"));
        boolean mayHaveOwn = pom.first(".*/argLine|project/parent").isPresent();
        if (hasSurefire && !mayHaveOwn) {
            pom.append(pom.first("project/properties").orElseThrow(), "        <argLine>" + options + "</argLine>");
            changes.add("pom.xml: added argLine, so that tests run with the same --add-opens as nodes");
        }
    }

    /** The first projects had no repository of their own. */
    private void addRepository() throws IOException {
        List<Element> repositories = pom.all(".*/repositories/repository");
        if (repositories.stream().anyMatch(one -> pom.value(one, "url").matches(LOCAL_URL))) {
            return;
        }
        if (repositories.stream().anyMatch(one -> pom.value(one, "id").equals("dsfm-api"))) {
            warnings.add("the repository dsfm-api in pom.xml has another URL; copy the contents of repository/ there");
            return;
        }
        String template = OwnArtifacts.text("common/pom.xml");
        Optional<Element> list = pom.first("project/repositories");
        if (list.isPresent()) {
            pom.append(list.get(), linesOf(template, "repository"));
        } else {
            pom.append(pom.first("project").orElseThrow(), "\n" + linesOf(template, "repositories"));
        }
        changes.add("pom.xml: added the repository dsfm-api");
    }

    private static String linesOf(String template, String element) {
        int start = template.lastIndexOf('\n', template.indexOf("<" + element + ">")) + 1;
        return template.substring(start, template.indexOf('\n', template.indexOf("</" + element + ">")));
    }
}
