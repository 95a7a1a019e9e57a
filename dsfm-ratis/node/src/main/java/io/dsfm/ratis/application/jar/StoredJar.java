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
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A jar of the application in a data directory. The file's name holds everything else, so a copy of the file is complete.
 *
 * @param isDeployed false for the node's copy of its configured jar
 * @param fix null unless it is a {@link FixedJar}, which counts as deployed
 */
public record StoredJar(
        Path file,
        int version,
        boolean isDeployed,
        String sha256,
        @Nullable Fix fix) {

    public static final String FOLDER = "jars";

    private static final Pattern NAME = Pattern.compile(
            "([0-9]{1,10})-(deployed|configured|fixed-([0-9a-f]{16})-([0-9]{1,18}))-([0-9a-f]{64})\\.jar");

    /**
     * What makes a jar a fix.
     *
     * @param replaced the fingerprint by which the log names the deployed jar
     * @param millis when the fix was installed. The latest fix of a jar wins
     */
    public record Fix(long replaced, long millis) {}

    public static StoredJar of(Path dataDirectory, int version, boolean isDeployed, String sha256) {
        String name = version + (isDeployed ? "-deployed-" : "-configured-") + sha256 + ".jar";
        return new StoredJar(dataDirectory.resolve(FOLDER).resolve(name), version, isDeployed, sha256, null);
    }

    public static StoredJar of(Path dataDirectory, int version, Fix fix, String sha256) {
        String name = version + "-fixed-" + HexFormat.of().toHexDigits(fix.replaced()) + "-" + fix.millis() + "-"
                + sha256 + ".jar";
        return new StoredJar(dataDirectory.resolve(FOLDER).resolve(name), version, true, sha256, fix);
    }

    /** Returns the jar with this file name, or nothing if no stored jar has such a name. */
    public static Optional<StoredJar> named(Path dataDirectory, String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int version = (int) Long.parseLong(parts.group(1));
        if (parts.group(3) == null) {
            return Optional.of(of(dataDirectory, version, parts.group(2).equals("deployed"), parts.group(5)));
        }
        Fix fix = new Fix(HexFormat.fromHexDigitsToLong(parts.group(3)), Long.parseLong(parts.group(4)));
        return Optional.of(of(dataDirectory, version, fix, parts.group(5)));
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

    /** Like {@link #in}, without the jars that a fix has replaced. */
    public static List<StoredJar> inUse(Path dataDirectory) throws IOException {
        List<StoredJar> all = in(dataDirectory);
        return all.stream()
                .filter(jar -> all.stream().noneMatch(other -> other.replaces(jar)))
                .toList();
    }

    /** Whether this is a fix of the other jar, or a later fix of the same jar. */
    public boolean replaces(StoredJar other) {
        if (fix == null || !other.isDeployed || other.version != version || other.fingerprint() != fix.replaced()) {
            return false;
        }
        return other.fix == null || other.fix.millis() < fix.millis();
    }

    /** Returns the fingerprint by which the log names this jar, or the jar that it replaces. */
    public long fingerprint() {
        return fix == null ? Fingerprint.ofContent(file) : fix.replaced();
    }

    /**
     * Loads the jars of a data directory for an offline replay. {@code ProviderVersions} picks those that the log names.
     *
     * @param variant empty for each jar's default
     */
    public static List<StateMachineProvider> providers(Path dataDirectory, String application, String variant)
            throws IOException {
        return providers(dataDirectory, application, variant, variant);
    }

    /** Like the other method. A deployed jar that lacks {@code variant}, or has no default, is tried with {@code otherwise}. */
    public static List<StateMachineProvider> providers(
            Path dataDirectory, String application, String variant, String otherwise) throws IOException {
        List<StateMachineProvider> all = new ArrayList<>();
        for (StoredJar jar : inUse(dataDirectory)) {
            try {
                jar.verify();
                all.add(jar.openEither(application, variant, otherwise));
            } catch (IOException e) {
                LoggerFactory.getLogger(StoredJar.class).warn("ignoring a stored jar: {}", e.getMessage());
            }
        }
        return all;
    }

    private StateMachineProvider openEither(String application, String variant, String otherwise) throws IOException {
        try {
            return open(application, variant);
        } catch (IOException e) {
            if (!isDeployed || otherwise.equals(variant)) {
                throw e;
            }
            return open(application, otherwise);
        }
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
        StateMachineProvider build = isDeployed
                ? VariantJar.openDeployed(file, application, variant)
                : VariantJar.open(file, application, variant);
        if (fix != null) {
            VariantJar.markAsFix(build, fix.replaced());
        }
        return build;
    }
}
