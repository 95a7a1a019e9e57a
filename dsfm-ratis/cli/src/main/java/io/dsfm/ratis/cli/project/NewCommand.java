package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.template.BuildTool;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import java.util.stream.Stream;
import javax.lang.model.SourceVersion;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "new",
        description = {
            "Creates a project for your own service or state machine.",
            "The project has a Maven or Gradle build, sample code with a test, configurations for three local nodes, and a launcher. See docs/start/tutorial.md."
        })
public final class NewCommand extends DsfmCommand {

    /** Set by the launcher. */
    static final String HOME_PROPERTY = "dsfm.home";

    private static final String LABEL = "[a-z0-9-]{1,64}";

    @Parameters(paramLabel = "DIRECTORY", description = "The project directory. It must be empty or not exist yet.")
    private Path directory;

    @Option(
            names = "--sample",
            paramLabel = "SAMPLE",
            converter = SampleConverter.class,
            defaultValue = "counter",
            description =
                    "The sample to start from: 'ledger', a service with Protobuf handlers and tables; or 'counter', 'key-value', 'rocksdb' or 'matching-engine', which use the low-level state machine API (default: ${DEFAULT-VALUE}).")
    private Sample sample;

    @Option(
            names = "--build",
            paramLabel = "TOOL",
            converter = ToolConverter.class,
            defaultValue = "maven",
            description =
                    "The build tool: 'maven' or 'gradle' (default: ${DEFAULT-VALUE}). The matching engine needs Maven.")
    private BuildTool tool;

    @Option(
            names = "--application",
            paramLabel = "NAME",
            description = "The application name: 1 to 64 characters of a-z, 0-9 and '-' (default: the directory name).")
    private @Nullable String application;

    @Option(names = "--package", paramLabel = "NAME", description = "The Java package (default: the sample's package).")
    private @Nullable String packageName;

    @Override
    public Integer call() throws Exception {
        String home = System.getProperty(HOME_PROPERTY, "");
        String name = application();
        String javaPackage = packageName == null ? sample.packageName() : packageName;
        if (!SourceVersion.isName(javaPackage)) {
            throw usageError(
                    "--package: found '" + javaPackage + "'; accepted: a Java package name, such as org.acme.ledger");
        }
        if (sample == Sample.MATCHING_ENGINE && tool != BuildTool.MAVEN) {
            throw usageError("--build: found '" + tool.label()
                    + "'; accepted: maven, since the FIX gateway of the sample matching-engine has only a Maven build");
        }
        requireEmpty();
        try {
            new SampleFolder(sample, tool, name, javaPackage, home).write(directory);
        } catch (IOException e) {
            throw CommandException.failed(
                    "the directory cannot be written: directory=" + directory + ", " + reason(e), e);
        }
        print("Created the application '" + name + "' in " + directory + ". Next:");
        print("  cd " + SampleFolder.quoted(directory.toString()));
        print("  ./dsfm dev   # runs one node, and reloads it when you save a file");
        print("See README.md in that directory for more.");
        return ExitCode.OK.code();
    }

    private String application() {
        String name = application != null
                ? application
                : String.valueOf(directory.toAbsolutePath().normalize().getFileName())
                        .toLowerCase(Locale.ROOT);
        if (!name.matches(LABEL)) {
            throw usageError(
                    "found '" + name + "' as the application's name; accepted: 1 to 64 characters of a-z, 0-9 and '-',"
                            + " as the directory name or with --application NAME");
        }
        return name;
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "no permission";
        }
        if (e instanceof NoSuchFileException) {
            return "no directory can be created there";
        }
        return String.valueOf(e.getMessage());
    }

    private void requireEmpty() throws CommandException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            Iterator<Path> found = files.iterator();
            if (found.hasNext()) {
                throw CommandException.usage(
                        "the directory is not empty: found " + found.next() + "; accepted: an empty or new directory");
            }
        } catch (NotDirectoryException e) {
            throw CommandException.usage("not a directory: " + directory, e);
        } catch (IOException e) {
            throw CommandException.failed("the directory cannot be read: " + e, e);
        }
    }

    private static final class ToolConverter implements ITypeConverter<BuildTool> {
        @Override
        public BuildTool convert(String value) {
            return Arrays.stream(BuildTool.values())
                    .filter(tool -> tool.label().equals(value))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("found '" + value + "'; accepted: maven, gradle"));
        }
    }

    private static final class SampleConverter implements ITypeConverter<Sample> {
        @Override
        public Sample convert(String value) {
            return Arrays.stream(Sample.values())
                    .filter(sample -> sample.folder().equals(value))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "found '" + value + "'; accepted: counter, key-value, ledger, matching-engine, rocksdb"));
        }
    }
}
