package io.dsfm.export.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.export.system.proto.FeeLedgerProto;
import io.dsfm.service.Service;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/** Builds any version of {@link DelayedLedger} as a jar that contains its libraries and both storage engines. */
final class ServiceJars {

    private static final String SOURCE = """
            @io.dsfm.service.Service(application = "%s", proto = %s.class, version = %d)
            public final class Version extends %s {
                public Version(io.dsfm.service.State state) {
                    super(state);
                }
            }
            """;

    private final Path directory;

    /** Everything but the version's own class. */
    private final Path common;

    ServiceJars(Path directory) throws IOException, ReflectiveOperationException {
        this.directory = Files.createDirectories(directory);
        common = directory.resolve("common.jar");
        // By name, since only the nodes use these classes.
        Class<?> diskEngine = Class.forName(
                "io.dsfm.service.disk.DiskEngine", false, getClass().getClassLoader());
        Class<?> rocksDb = Class.forName("org.rocksdb.util.Environment");
        Object nativeLibrary =
                rocksDb.getMethod("getJniLibraryFileName", String.class).invoke(null, "rocksdb");
        Pattern libraryFiles = Pattern.compile("(com|io|org|META-INF/services)/.*|" + nativeLibrary);
        Map<String, byte[]> files = new TreeMap<>();
        read(DelayedLedger.class, Pattern.compile("io/dsfm/export/(soak/DelayedLedger|system/proto/).*"), files);
        for (Class<?> library :
                List.of(Service.class, Message.class, JsonFormat.class, Gson.class, diskEngine, rocksDb)) {
            read(library, libraryFiles, files);
        }
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(common))) {
            out.setLevel(Deflater.BEST_SPEED);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
    }

    Path build(int version) throws IOException {
        Path source = Files.writeString(
                directory.resolve("Version.java"),
                SOURCE.formatted(
                        DelayedLedger.APPLICATION,
                        FeeLedgerProto.class.getName(),
                        version,
                        DelayedLedger.class.getName()));
        if (ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", common.toString(), source.toString())
                != 0) {
            throw new IOException("cannot compile " + source);
        }
        Path jar = Files.copy(common, directory.resolve("soak-" + version + ".jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Files.copy(directory.resolve("Version.class"), content.getPath("Version.class"));
            Path folder = Files.createDirectories(content.getPath("META-INF/dsfm"));
            Files.writeString(folder.resolve("services"), "Version");
        }
        return jar;
    }

    /** Adds the matching files from the jar or directory of a class. */
    private static void read(Class<?> type, Pattern names, Map<String, byte[]> files) throws IOException {
        Path location = Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
        try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location)) {
            Path root = jar == null ? location : jar.getPath("/");
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path file : paths.filter(Files::isRegularFile).toList()) {
                    String name = root.relativize(file).toString();
                    if (names.matcher(name).matches()) {
                        files.merge(name, Files.readAllBytes(file), ServiceJars::joinProviders);
                    }
                }
            }
        }
    }

    /** Only the lists in {@code META-INF/services} occur in several libraries. */
    private static byte[] joinProviders(byte[] first, byte[] second) {
        return (new String(first, UTF_8) + "\n" + new String(second, UTF_8)).getBytes(UTF_8);
    }
}
