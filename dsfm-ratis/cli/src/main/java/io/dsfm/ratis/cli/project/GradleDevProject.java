package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Builds the Gradle project in the working directory for {@code dsfm dev}. Gradle's daemon is quick enough to run after
 * every change.
 *
 * <p>Threading: the main thread.
 */
final class GradleDevProject implements DevProject {

    static final List<Path> SCRIPTS = List.of(Path.of("build.gradle"), Path.of("build.gradle.kts"));

    private static final Path BASE = DevNode.HOME.resolve("base");
    private static final Path INIT_FILE = DevNode.HOME.resolve("init.gradle");

    /** The libraries are numbered, since they may have equal names, and their order matters. */
    private static final String INIT_SCRIPT = """
            allprojects { project ->
                if (project.projectDir == gradle.startParameter.currentDir) {
                    project.tasks.register('dsfmDev', Sync) { task ->
                        int count = 0
                        task.from(project.sourceSets.main.output) { into 'classes' }
                        task.from(project.configurations.runtimeClasspath) {
                            into 'lib'
                            eachFile { it.name = String.format(Locale.ROOT, '%04d.jar', ++count) }
                        }
                        task.into 'BASE'
                    }
                }
            }
            """.replace("BASE", BASE.toString());

    @Override
    public List<Path> buildFiles() {
        return List.of(SCRIPTS.get(0), SCRIPTS.get(1), Path.of("gradle.properties"));
    }

    @Override
    public void build(Map<Path, Object> sources, Path out) throws IOException, InterruptedException, CommandException {
        Files.writeString(INIT_FILE, INIT_SCRIPT);
        String program = Files.isExecutable(Path.of("gradlew")) ? "./gradlew" : "gradle";
        Process process;
        try {
            process = new ProcessBuilder(program, "--quiet", "--init-script", INIT_FILE.toString(), "dsfmDev")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw CommandException.usage("cannot run Gradle; put version 9.1 or newer on the PATH", e);
        }
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output + "the Gradle build failed, see above");
        }
        FileTree.copy(BASE, out);
    }
}
