package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.notary.service.NotaryProto;
import com.example.notary.service.NotaryProto.Text;
import io.dsfm.service.client.ServiceCodec;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** An application of {@code src/applications}, compiled against the libraries of a released version. */
record NotaryBuild(Path classes, List<Path> libraries) {

    private static final Path SOURCES = Path.of("src/applications/java/com/example/notary");
    private static final Path MESSAGES =
            Path.of("target/generated-test-sources/protobuf/com/example/notary/service/NotaryProto.java");
    private static final Path RELEASED = Path.of("src/test/released/libraries").toAbsolutePath();
    private static final String API = "dsfm-statemachine-api.jar";
    private static final String SERVICE_LIBRARY = "dsfm-service.jar";
    private static final ServiceCodec CODEC = ServiceCodec.of(NotaryProto.class);

    enum Kind {
        STATE_MACHINE,
        SERVICE;

        /** Returns the released versions that support this kind of application, newest first. */
        List<String> versions() throws IOException {
            try (Stream<Path> directories = Files.list(RELEASED)) {
                return directories
                        .filter(directory -> Files.exists(directory.resolve(this == SERVICE ? SERVICE_LIBRARY : API)))
                        .map(directory -> directory.getFileName().toString())
                        .sorted(Comparator.comparing(Version::parse).reversed())
                        .toList();
            }
        }

        byte[] encode(String request) {
            return this == SERVICE
                    ? CODEC.encode(
                            "Register", Text.newBuilder().setValue(request).build())
                    : request.getBytes(UTF_8);
        }

        String decode(byte[] reply) {
            return this == SERVICE ? CODEC.reply(reply, Text.class).getValue() : new String(reply, UTF_8);
        }
    }

    static NotaryBuild compile(Kind kind, String version, Workspace workspace) throws IOException {
        Path released = RELEASED.resolve(version);
        List<Path> libraries = new ArrayList<>(Workspace.jars(Path.of("target/application-libraries"), ".*"));
        List<Path> sources = new ArrayList<>(files(SOURCES, 1));
        if (kind == Kind.SERVICE) {
            libraries.add(released.resolve(SERVICE_LIBRARY));
            libraries.addAll(Workspace.jars(Workspace.LIB, "protobuf-java-.*"));
            libraries.addAll(Workspace.jars(Workspace.LIB.resolve("api"), "(protobuf-java-util|gson)-.*"));
            sources.addAll(files(SOURCES.resolve("service"), 1));
            sources.add(MESSAGES);
            workspace.write("classes/META-INF/dsfm/services", "com.example.notary.service.Notary");
        } else {
            sources.addAll(files(SOURCES.resolve("machine"), 1));
            workspace.write("classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider", """
                    com.example.notary.machine.NotaryProvider$Array
                    com.example.notary.machine.NotaryProvider$Linked
                    """);
        }
        Path classes = workspace.compile("-cp", path(released.resolve(API), libraries), sources.toArray(Path[]::new));
        return new NotaryBuild(classes, libraries);
    }

    /** Returns a class path with the libraries in their own jars. */
    String classPath() {
        return path(classes, libraries);
    }

    /** Writes one jar that also contains the libraries, as a project's build does. */
    Path bundle() throws IOException {
        Path jar = classes.resolveSibling("notary.jar");
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            out.setLevel(Deflater.BEST_SPEED);
            for (Path file : files(classes, Integer.MAX_VALUE)) {
                out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
                Files.copy(file, out);
            }
            for (Path library : libraries) {
                ServiceJar.copy(library, "com|io|org|linux|darwin|META-INF/services", out);
            }
        }
        return jar;
    }

    private static String path(Path first, List<Path> others) {
        return Workspace.path(Stream.concat(Stream.of(first), others.stream()).toArray(Path[]::new));
    }

    private static List<Path> files(Path directory, int depth) throws IOException {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
