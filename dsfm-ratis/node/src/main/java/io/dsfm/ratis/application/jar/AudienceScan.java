package io.dsfm.ratis.application.jar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Searches a build's class files for the API of audiences, which version 1.0 lacks. It cannot see reflection or an external
 * program, so it serves only to refuse an activation early.
 *
 * <p>Threading: any thread that may block.
 */
public final class AudienceScan {

    /** DSFM's libraries mention audiences whether or not the application that bundles them has any. */
    private static final Pattern LIBRARY = Pattern.compile("io/dsfm/(statemachine|service|ratis)/.*");

    private AudienceScan() {}

    /** Whether the build may emit an event with an audience. One that cannot be read may. */
    public static boolean usesAudiences(StateMachineProvider build) {
        String ownPackage =
                Variants.unwrap(build).hostedClass().getPackageName().replace('.', '/');
        return Fingerprint.files(build).filter(Files::exists).anyMatch(location -> isIn(location, ownPackage));
    }

    static boolean isIn(Path location, String ownPackage) {
        try {
            if (Files.isDirectory(location)) {
                return isInTree(location, ownPackage);
            }
            try (FileSystem jar = FileSystems.newFileSystem(location)) {
                return isInTree(jar.getPath("/"), ownPackage);
            }
        } catch (IOException | UncheckedIOException | ProviderNotFoundException e) {
            return true;
        }
    }

    private static boolean isInTree(Path root, String ownPackage) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> isApplicationClass(root.relativize(file), ownPackage))
                    .anyMatch(AudienceScan::isInClass);
        }
    }

    private static boolean isApplicationClass(Path file, String ownPackage) {
        String name = file.toString().replace(File.separatorChar, '/');
        boolean isLibrary = LIBRARY.matcher(name).matches() && !name.startsWith(ownPackage + "/");
        return name.endsWith(".class") && !isLibrary;
    }

    private static boolean isInClass(Path file) {
        try {
            String content = Files.readString(file, ISO_8859_1); // the constant pool has ASCII names verbatim
            boolean callsEventFor = content.contains("eventFor") && content.contains("(Ljava/lang/String;JI[BII)V");
            return callsEventFor || content.contains("Lio/dsfm/statemachine/Audience;");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
