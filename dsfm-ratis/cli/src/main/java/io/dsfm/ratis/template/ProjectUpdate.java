package io.dsfm.ratis.template;

import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Updates a project that any version of {@code dsfm new} created to this version. It writes only DSFM's libraries in
 * {@code repository/}, the launcher, and single values in its {@link BuildFile}.
 *
 * <p>Failure: the build file changes last, and the previous libraries are deleted only then. The project therefore builds even if
 * the process is killed, and another run completes the update.
 *
 * <p>Threading: not thread-safe.
 */
public final class ProjectUpdate {

    private static final String LIBRARIES = PreviousLibraries.FOLDER;

    private final Path directory;
    private final BuildFile build;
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
            String version,
            BuildTool tool,
            boolean isService,
            boolean hasNewLibraries,
            List<String> changes,
            List<String> warnings) {}

    private ProjectUpdate(Path directory) throws IOException, NotAProjectException {
        this.directory = directory;
        if (Files.isRegularFile(directory.resolve(PomFile.NAME))) {
            build = new PomFile(directory);
        } else if (Files.isRegularFile(directory.resolve(GradleFile.NAME))) {
            build = new GradleFile(directory);
        } else {
            throw new NotAProjectException(
                    Files.isDirectory(directory)
                            ? "it has no pom.xml and no gradle.properties"
                            : "it is not a directory");
        }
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
        String previous = build.version();
        Path libraries = directory.resolve(LIBRARIES);
        boolean embeds =
                Files.isRegularFile(libraries.resolve("dsfm-node/" + previous + "/dsfm-node-" + previous + ".jar"));
        // `dsfm libraries` gives the service library to any project.
        boolean isService =
                build.dependsOn("dsfm-service") || (!embeds && Files.isDirectory(libraries.resolve("dsfm-service")));
        ProjectRepository repository =
                embeds && !home.isEmpty() ? ProjectRepository.forEmbedding(home) : sampleRepository(isService);
        String version = repository.version();
        requireReplaceable(previous, version);
        boolean hasNewLibraries;
        try (FileChanges files = new FileChanges()) {
            hasNewLibraries = stageLibraries(repository, files);
            stageLauncher(home, files);
            build.update(version, isService, artifacts, new BuildFile.Notes(changes, warnings));
            hasNewLibraries |= files.stage(directory.resolve(build.name()), build.bytes());
            files.commit();
        }
        makeLauncherExecutable();
        if (!previous.equals(version)) {
            deleteLibraries(previous);
        }
        return new Report(
                version, build.tool(), isService, hasNewLibraries, List.copyOf(changes), List.copyOf(warnings));
    }

    private ProjectRepository sampleRepository(boolean isService) throws IOException {
        Sample lowLevel = Files.isDirectory(directory.resolve("fix-gateway")) ? Sample.MATCHING_ENGINE : Sample.COUNTER;
        return new ProjectRepository(
                isService ? Sample.LEDGER : lowLevel, SampleFolder.versions().getProperty("version"));
    }

    private static void requireReplaceable(String previous, String version) throws NotAProjectException {
        if (BuildFile.isOlder(version, previous)) {
            throw new NotAProjectException(
                    "it uses DSFM " + previous + ", which is newer than this command",
                    "a project of DSFM " + version + " or earlier");
        }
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
            if (build.stillUses(version)) {
                users.add(Path.of(build.name()));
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

    private void stageLauncher(String home, FileChanges files) throws IOException {
        Path file = directory.resolve("dsfm");
        if (home.isEmpty()) {
            warnings.add("the launcher dsfm is unchanged, because this command was not started by DSFM's own launcher");
        } else if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            files.stage(file, LauncherText.current(build.tool(), build.jarName(), home));
            changes.add("dsfm: created; it runs the DSFM in " + home);
        } else {
            stageExistingLauncher(file, home, files);
        }
    }

    private void stageExistingLauncher(Path file, String home, FileChanges files) throws IOException {
        LauncherText launcher = new LauncherText(Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0]);
        Optional<String> jarName = launcher.jarNameIfUnedited();
        if (jarName.isPresent()) {
            if (files.stage(file, LauncherText.current(build.tool(), jarName.get(), home))) {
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
}
