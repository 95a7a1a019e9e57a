package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Reads the jars and POMs of this build of DSFM. The build copies the POMs, the libraries of a service, the sources and
 * the Javadoc into this package as resources, so every form of the command line has them, and no node can load classes
 * from them. The release build also copies the published POM and Javadoc of each library.
 *
 * <p>Threading: stateless.
 */
final class OwnArtifacts {

    private OwnArtifacts() {}

    static boolean isShaded() {
        return OwnArtifacts.class.getResource("/io/dsfm/shaded/io/netty/util/Version.class") != null;
    }

    /** Whether this program has the published files of all libraries. The shaded command line lacks the shaded client's. */
    static boolean isRelease() {
        return !isShaded() && OwnArtifacts.class.getResource("artifacts/dsfm-service.pom") != null;
    }

    /** Returns the POM that the release has published, which has no parent. */
    static String publishedPom(String artifact) throws IOException {
        return text("artifacts/" + artifact + ".pom");
    }

    /** Returns the POM of a module, given its directory with a trailing slash, or the empty string for the root. */
    static String pom(String module) throws IOException {
        return text("artifacts/" + module + "pom.xml");
    }

    static boolean exists(String path) {
        return OwnArtifacts.class.getResource(path) != null;
    }

    static String text(String path) throws IOException {
        try (InputStream in = OwnArtifacts.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IOException("a template file is missing from the jar: resource=" + path);
            }
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /** Returns the paths of all files below a resource directory, relative to it. */
    static List<String> list(String directory) throws IOException {
        String ownPackage = OwnArtifacts.class.getPackageName().replace('.', '/');
        Path location = location(ownPackage + "/versions.properties");
        if (Files.isDirectory(location)) {
            return relativePaths(location.resolve(ownPackage).resolve(directory));
        }
        String prefix = ownPackage + "/" + directory + "/";
        try (ZipFile jar = new ZipFile(location.toFile())) {
            return jar.stream()
                    .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(prefix))
                    .map(entry -> entry.getName().substring(prefix.length()))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> relativePaths(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString().replace('\\', '/'))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the jar that the build has bundled, or else the one on the class path. */
    static byte[] jar(String artifact, String classFile) throws IOException {
        Optional<byte[]> bundled = bundledJar(artifact);
        return bundled.isPresent() ? bundled.get() : loadedJar(classFile);
    }

    /** Returns the sources jar of an artifact. The shaded client has the sources of the unshaded client. */
    static Optional<byte[]> sources(String artifact) throws IOException {
        return bundledJar((artifact.equals("dsfm-client") ? "dsfm-client-unshaded" : artifact) + "-sources");
    }

    /** Returns the published Javadoc jar of an artifact, or else the one jar that covers all libraries of a project. */
    static Optional<byte[]> javadoc(String artifact) throws IOException {
        return bundledJar(isRelease() ? artifact + "-javadoc" : "dsfm-javadoc");
    }

    /** Returns nothing if this program runs from classes that were compiled but not packaged, as in an IDE. */
    private static Optional<byte[]> bundledJar(String name) throws IOException {
        try (InputStream in = OwnArtifacts.class.getResourceAsStream("artifacts/" + name + ".jar")) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
    }

    /** Returns the jar on the class path that holds the class file. A class directory is packed into a jar. */
    private static byte[] loadedJar(String classFile) throws IOException {
        Path location = location(classFile);
        return Files.isDirectory(location) ? pack(location) : Files.readAllBytes(location);
    }

    /** Returns the jar or directory on the class path that holds the resource. */
    private static Path location(String resource) throws IOException {
        URL url = OwnArtifacts.class.getResource("/" + resource);
        if (url == null) {
            throw new IOException("a DSFM jar is missing from the class path: resource=" + resource);
        }
        String root = url.toString().substring(0, url.toString().length() - resource.length());
        return Path.of(
                URI.create(root.startsWith("jar:") ? root.substring("jar:".length(), root.lastIndexOf("!/")) : root));
    }

    private static byte[] pack(Path classes) throws IOException {
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (JarOutputStream entries = new JarOutputStream(jar);
                Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                ZipEntry entry =
                        new ZipEntry(classes.relativize(file).toString().replace('\\', '/'));
                entry.setTime(0); // equal classes give equal jars
                entries.putNextEntry(entry);
                Files.copy(file, entries);
                entries.closeEntry();
            }
        }
        return jar.toByteArray();
    }
}
