package io.dsfm.ratis.node.upgrade.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.stored.directory.EngineDirectories;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists a shadow's findings, so that a node restart does not hide a difference. They remain valid until the shadow's
 * classes or settings change.
 *
 * <p>Threading: one thread.
 */
final class FindingsFile {

    private static final Logger LOG = LoggerFactory.getLogger(FindingsFile.class);

    /** The checksum is an unknown field of the findings, which earlier versions ignore and do not write. */
    private static final int CHECKSUM_FIELD = 1_000;

    private final Path directory;
    private final String name;
    private final String fingerprint;

    /** Fingerprints the shadow's build. The provider locates its classes if the profile names no jar. */
    FindingsFile(Path directory, InstanceProfile profile, StateMachineProvider provider)
            throws IOException, NoSuchAlgorithmException {
        this.directory = directory;
        String settings = new TreeMap<>(EngineDirectories.withoutPlacement(profile.settings())).toString();
        this.name = "candidate-" + profile.label().replaceAll("[^A-Za-z0-9._-]", "_") + "-"
                + Integer.toHexString(settings.hashCode());
        Path jar = profile.jar();
        ProcessOptions process = profile.process();
        List<String> program = process == null ? List.of() : process.command();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        CodeSource origin = Variants.classOf(provider).getProtectionDomain().getCodeSource();
        if (jar != null) {
            add(digest, jar);
        } else if (Variants.isFromSource(provider)) {
            for (Path entry : ApplicationClassPath.ofProcess().entries()) {
                add(digest, entry);
            }
        } else if (origin != null) {
            add(digest, Path.of(URI.create(origin.getLocation().toString())));
        }
        for (String part : program) {
            digest.update(part.getBytes(UTF_8));
            if (Files.isRegularFile(Path.of(part))) { // skip directories, which may hold the program's data
                add(digest, Path.of(part));
            }
        }
        this.fingerprint = HexFormat.of().formatHex(digest.digest()) + " " + settings;
    }

    /** Hashes a file or directory tree, and the jars on a jar's manifest class path. Ignores a missing path. */
    private static void add(MessageDigest digest, Path classes) throws IOException {
        if (!Files.exists(classes)) {
            return;
        }
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                digest.update(classes.relativize(file).toString().getBytes(UTF_8));
                Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            }
        }
        if (classes.toString().endsWith(".jar")) {
            for (Path library : libraries(classes)) {
                digest.update(Files.readAllBytes(library));
            }
        }
    }

    private static List<Path> libraries(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            String named =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            return named == null
                    ? List.of()
                    : Stream.of(named.trim().split("\\s+"))
                            .map(jar::resolveSibling)
                            .filter(Files::isRegularFile)
                            .toList();
        }
    }

    /** Returns the saved findings of this build against that version, or an empty comparison. */
    VersionComparison read(int earlierVersion) throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(name))) {
            boolean isSameBuild = StringValue.of(fingerprint).equals(StringValue.parseDelimitedFrom(in));
            VersionComparison found = readFindings(in);
            if (isSameBuild && found.getEarlierVersion() == earlierVersion) {
                return found;
            }
        } catch (NoSuchFileException e) {
            LOG.debug("no saved shadow findings: file={}", name);
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("the shadow's saved findings are damaged, starting over: file={}", directory.resolve(name));
        }
        return VersionComparison.getDefaultInstance();
    }

    private static VersionComparison readFindings(InputStream in) throws IOException {
        VersionComparison stored = VersionComparison.parseFrom(in);
        UnknownFieldSet unknown = stored.getUnknownFields();
        if (unknown.isEmpty()) {
            return stored;
        }
        VersionComparison found = stored.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        if (!unknown.equals(checksumOf(found))) {
            throw new InvalidProtocolBufferException("checksum mismatch");
        }
        return found;
    }

    /** The checksum comes first, so that a truncated file does not look like one of an earlier version. */
    private static void writeFindings(VersionComparison found, OutputStream out) throws IOException {
        checksumOf(found).writeTo(out);
        found.writeTo(out);
    }

    private static UnknownFieldSet checksumOf(VersionComparison found) {
        CRC32C checksum = new CRC32C();
        checksum.update(found.toByteArray());
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addFixed32((int) checksum.getValue())
                .build();
        return UnknownFieldSet.newBuilder().addField(CHECKSUM_FIELD, field).build();
    }

    /** Returns findings without the inputs and outputs that they quote. */
    static VersionComparison countsOf(VersionComparison found) {
        VersionComparison.Builder counts = found.toBuilder();
        counts.getKindsBuilderList().forEach(kind -> kind.clearSamples().clearSmallest());
        return counts.build();
    }

    /** Reduces the files of all shadows, including former ones, to {@link #countsOf}. */
    static void keepOnlyCounts(Path directory) throws IOException {
        for (Path file : FileTree.list(directory, "candidate-*")) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try (InputStream in = Files.newInputStream(file)) {
                Objects.requireNonNullElse(StringValue.parseDelimitedFrom(in), StringValue.of(""))
                        .writeDelimitedTo(content);
                writeFindings(countsOf(readFindings(in)), content);
                DurableFile.write(directory, file.getFileName().toString(), content.toByteArray());
            } catch (InvalidProtocolBufferException | NoSuchFileException e) {
                Files.deleteIfExists(file);
            }
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    /** Replaces the file atomically and durably. */
    void write(VersionComparison found) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        StringValue.of(fingerprint).writeDelimitedTo(content);
        writeFindings(found, content);
        DurableFile.write(directory, name, content.toByteArray());
    }
}
