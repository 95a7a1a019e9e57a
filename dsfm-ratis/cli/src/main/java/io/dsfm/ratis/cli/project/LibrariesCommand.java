package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.template.ProjectRepository;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "libraries",
        description = {
            "Copies DSFM's libraries into any Maven or Gradle project.",
            "It writes them to the Maven repository DIRECTORY/repository, and prints what to add to the build. They include dsfm-node, dsfm-client and dsfm-api-port, with which a program embeds a node. See docs/guides/embedding.md."
        })
public final class LibrariesCommand extends DsfmCommand {

    private static final String NEXT_STEPS = """
            For Maven, add to pom.xml:
              <repositories>
                  <repository>
                      <id>dsfm-api</id>
                      <url>file://${project.basedir}/repository</url>
                      <releases><checksumPolicy>ignore</checksumPolicy></releases>
                  </repository>
              </repositories>
              <dependencies>
                  <dependency><groupId>io.dsfm</groupId><artifactId>dsfm-node</artifactId><version>VERSION</version></dependency>
                  <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>LOGGING</version></dependency>
              </dependencies>
            For Gradle, add to build.gradle or build.gradle.kts:
              repositories {
                  maven { url = uri("repository") }
                  mavenCentral()
              }
              dependencies {
                  implementation("io.dsfm:dsfm-node:VERSION")
                  implementation("org.slf4j:slf4j-api:LOGGING")
              }
            Leave out slf4j-api if your program has it, or runs no service.
            A project from 'dsfm new' already has the repository. Set its dsfm.version or dsfmVersion to VERSION.""";

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "0..1",
            defaultValue = ".",
            description = "The project directory (default: the working directory).")
    private Path directory;

    @Override
    public Integer call() throws CommandException {
        Path project = directory.toAbsolutePath().normalize();
        if (!Files.isDirectory(project)) {
            throw CommandException.usage("not a directory: " + project + "; accepted: the directory of your project");
        }
        Path folder = project.resolve("repository");
        String version;
        String slf4j;
        try {
            ProjectRepository repository =
                    ProjectRepository.forEmbedding(System.getProperty(NewCommand.HOME_PROPERTY, ""));
            repository.write(folder);
            version = repository.version();
            slf4j = SampleFolder.versions().getProperty("slf4j");
        } catch (IOException e) {
            throw CommandException.failed("cannot copy the libraries to " + folder + ": " + UpdateCommand.reason(e), e);
        }
        print("Copied the libraries of DSFM " + version + " to " + folder + ".");
        NEXT_STEPS.replace("VERSION", version).replace("LOGGING", slf4j).lines().forEach(this::print);
        return ExitCode.OK.code();
    }
}
