package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Packs the package of a service with its libraries, as a project's build does. */
final class ServiceJar {

    private static final Path CLASSES = Path.of("target/test-classes");

    private ServiceJar() {}

    static Path write(Class<?> service, Path jar) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
                Stream<Path> classes =
                        Files.list(CLASSES.resolve(service.getPackageName().replace('.', '/')))) {
            for (Path file : classes.toList()) {
                out.putNextEntry(new ZipEntry(CLASSES.relativize(file).toString()));
                Files.copy(file, out);
            }
            copyLibraries(out);
            out.putNextEntry(new ZipEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(UTF_8));
        }
        return jar;
    }

    /** Turns a jar of {@link LedgerJars} into one that contains its libraries. */
    static Path withLibraries(Path thin, Path jar) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            copy(thin, "com|META-INF/dsfm", out);
            copyLibraries(out);
        }
        return jar;
    }

    private static void copyLibraries(ZipOutputStream out) throws IOException {
        List<Path> libraries = new ArrayList<>(Workspace.jars(Workspace.LIB, "protobuf-java-.*"));
        libraries.addAll(Workspace.jars(Workspace.LIB.resolve("api"), "(dsfm-service|protobuf-java-util|gson)-.*"));
        for (Path library : libraries) {
            copy(library, "com|io|META-INF/services", out);
        }
    }

    /** Copies the files in the folders that match a pattern. */
    static void copy(Path library, String folders, ZipOutputStream out) throws IOException {
        try (ZipFile zip = new ZipFile(library.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("(" + folders + ")/.*[^/]")) {
                    out.putNextEntry(new ZipEntry(entry.getName()));
                    zip.getInputStream(entry).transferTo(out);
                }
            }
        }
    }
}
