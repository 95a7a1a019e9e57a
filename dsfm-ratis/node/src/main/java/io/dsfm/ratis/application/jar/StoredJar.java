package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.core.base.log.Sha256;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A jar of the application in a data directory. The file's name holds everything else, so a copy of the file is complete.
 *
 * @param isDeployed false for the node's copy of its configured jar
 */
public record StoredJar(Path file, int version, boolean isDeployed, String sha256) {

    public static final String FOLDER = "jars";

    private static final Pattern NAME = Pattern.compile("([0-9]{1,10})-(deployed|configured)-([0-9a-f]{64})\\.jar");

    public static StoredJar of(Path dataDirectory, int version, boolean isDeployed, String sha256) {
        String name = version + (isDeployed ? "-deployed-" : "-configured-") + sha256 + ".jar";
        return new StoredJar(dataDirectory.resolve(FOLDER).resolve(name), version, isDeployed, sha256);
    }

    /** Returns the jar with this file name, or nothing if no stored jar has such a name. */
    public static Optional<StoredJar> named(Path dataDirectory, String name) {
        return Optional.of(NAME.matcher(name))
                .filter(Matcher::matches)
                .map(parts -> of(
                        dataDirectory,
                        (int) Long.parseLong(parts.group(1)),
                        parts.group(2).equals("deployed"),
                        parts.group(3)));
    }

    /** Lists the jars of a data directory, lowest version first. */
    public static List<StoredJar> in(Path dataDirectory) throws IOException {
        try (Stream<Path> files = Files.list(dataDirectory.resolve(FOLDER))) {
            return files.flatMap(file -> named(dataDirectory, String.valueOf(file.getFileName())).stream())
                    .sorted(Comparator.comparingInt(StoredJar::version))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /**
     * Loads the jars of a data directory for an offline replay. {@code ProviderVersions} picks those that the log names.
     *
     * @param variant empty for each jar's default
     */
    public static List<StateMachineProvider> providers(Path dataDirectory, String application, String variant)
            throws IOException {
        List<StateMachineProvider> all = new ArrayList<>();
        for (StoredJar jar : in(dataDirectory)) {
            try {
                jar.verify();
                all.add(jar.open(application, variant));
            } catch (IOException e) {
                LoggerFactory.getLogger(StoredJar.class).warn("ignoring a stored jar: {}", e.getMessage());
            }
        }
        return all;
    }

    public static String sha256(Path file) throws IOException {
        try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), Sha256.begin())) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest());
        }
    }

    public String name() {
        return String.valueOf(file.getFileName());
    }

    /** Throws unless the file has the checksum in its name. */
    public void verify() throws IOException {
        Reread.retrying(() -> {
            if (!sha256(file).equals(sha256)) {
                throw new IOException("SHA-256 mismatch: file=" + file);
            }
            return null;
        });
    }

    public StateMachineProvider open(String application, String variant) throws IOException {
        return isDeployed
                ? VariantJar.openDeployed(file, application, variant)
                : VariantJar.open(file, application, variant);
    }
}
