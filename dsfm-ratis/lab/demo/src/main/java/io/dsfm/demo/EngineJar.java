package io.dsfm.demo;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.demo.drill.FaultyEngine;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.service.Service;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the jars that the drills' nodes load. */
public final class EngineJar {

    private EngineJar() {}

    /** Writes an engine version: the engine's classes, the provider's package, and its service entry. */
    public static Path write(Path jar, Class<? extends StateMachineProvider> provider) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("META-INF/services/" + StateMachineProvider.class.getName()));
            out.write(provider.getName().getBytes(StandardCharsets.UTF_8));
            copyPackageOf(MatchingApplication.class, out);
            copyPackageOf(FaultyEngine.class, out); // the buggy build wraps it
            copyPackageOf(provider, out);
        }
        return jar;
    }

    /** Writes a service's package, with a manifest that refers to the jars of its libraries. */
    static Path writeService(Path jar, Class<?> service) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String classPath = Stream.of(Service.class, Message.class, JsonFormat.class, Gson.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(StandardCharsets.UTF_8));
            copyPackageOf(service, out);
        }
        return jar;
    }

    private static void copyPackageOf(Class<?> type, JarOutputStream out) throws IOException {
        Path source;
        try {
            source = Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IOException("cannot locate the classes of " + type.getName() + ": " + e.getMessage(), e);
        }
        String directory = type.getPackageName().replace('.', '/');
        if (Files.isDirectory(source)) {
            copy(source, directory, out);
        } else {
            try (FileSystem files = FileSystems.newFileSystem(source)) {
                copy(files.getPath("/"), directory, out);
            }
        }
    }

    private static void copy(Path root, String directory, JarOutputStream out) throws IOException {
        for (Path file : FileTree.files(root.resolve(directory))) {
            out.putNextEntry(new JarEntry(root.relativize(file).toString().replace('\\', '/')));
            Files.copy(file, out);
        }
    }
}
