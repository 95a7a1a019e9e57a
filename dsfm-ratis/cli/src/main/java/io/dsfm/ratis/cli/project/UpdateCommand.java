package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.template.BuildTool;
import io.dsfm.ratis.template.NotAProjectException;
import io.dsfm.ratis.template.ProjectUpdate;
import io.dsfm.ratis.template.ProjectUpdate.Report;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "update",
        description = {
            "Updates a project from 'dsfm new' to this version of DSFM.",
            "Run it with the new version's bin/dsfm. It replaces DSFM's libraries in repository/, their versions in pom.xml or gradle.properties, and the launcher. It keeps your edits, and does not touch sources, configuration or data. See docs/operating/upgrading-dsfm.md."
        })
public final class UpdateCommand extends DsfmCommand {

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "0..1",
            defaultValue = ".",
            description = "The project directory (default: the working directory).")
    private Path directory;

    @Override
    public Integer call() throws CommandException {
        Path project = directory.toAbsolutePath().normalize();
        Report report = update(project);
        if (report.changes().isEmpty()) {
            print("The project in " + project + " already uses DSFM " + report.version() + ".");
        } else {
            print("Updated the project in " + project + " to DSFM " + report.version() + ":");
            report.changes().forEach(change -> print("  " + change));
        }
        report.warnings().forEach(warning -> printError("warning: " + warning));
        if (report.hasNewLibraries()) {
            printNextSteps(report.isService(), report.tool());
        }
        return ExitCode.OK.code();
    }

    private Report update(Path project) throws CommandException {
        try {
            return ProjectUpdate.run(directory, System.getProperty(NewCommand.HOME_PROPERTY, ""));
        } catch (NotAProjectException e) {
            throw CommandException.usage("cannot update " + project + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw CommandException.failed(
                    "cannot update " + project + ": " + reason(e) + "; correct that, and repeat the command", e);
        }
    }

    static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "no permission for " + e.getMessage();
        }
        if (e instanceof FileAlreadyExistsException) {
            return "not a directory: " + e.getMessage();
        }
        return String.valueOf(e.getMessage());
    }

    private void printNextSteps(boolean isService, BuildTool tool) {
        print("Next, once all nodes run this version of DSFM:");
        if (isService) {
            print("  1. Increase 'version' in @Service, because the new library may execute a call differently.");
            print("  2. Copy the jar that the nodes run, and name the copy as 'jar' under 'variants' in their files.");
            print("  3. Build the new jar: " + tool.command());
            print("  4. Deploy it: ./dsfm deploy --config n1.yaml " + tool.jarDirectory() + "/NAME.jar --activate");
            print("     The nodes need 'deploy: on'. For shards, pass --shards instead of --config.");
            print("  5. Remove 'jar' from the nodes' files again, before you delete the copy.");
        } else {
            print("  Build the project: " + tool.command());
        }
        print("See docs/operating/upgrading-dsfm.md in DSFM's directory.");
    }
}
