package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A jar that may replace the deployed jar of its version. The log keeps naming the deployed jar, so a node replaces it alone, even
 * while its group waits. The file in the data directory is the only record of the replacement.
 */
public record FixedJar(Path file, int version) {

    /** A shorter time could take a cold JVM for a hung one. */
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);

    /** Returns for how long a jar must make no progress before its check is given up. */
    public static Duration timeout(Duration stall, List<StateMachineProvider> builds) {
        return Stream.concat(
                        Stream.of(TIMEOUT_MIN, stall),
                        builds.stream().map(build -> build.callTimeLimit().multipliedBy(2)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Loads a jar to find its version. {@code variant} is any variant in it. */
    public static FixedJar open(Path file, String application, String variant) throws IOException {
        if (Fingerprint.ofContent(file) == 0) {
            throw new IOException((Files.exists(file) ? "not a readable jar: " : "no such file: ") + file);
        }
        return new FixedJar(file, VariantJar.open(file, application, variant).specificationVersion());
    }

    /** Returns a configured jar that has the version of a deployed jar in the directory, but is neither that jar nor its fix. */
    public static Optional<FixedJar> among(List<StateMachineProvider> configured, Path dataDirectory)
            throws IOException {
        for (StoredJar stored : StoredJar.inUse(dataDirectory)) {
            for (StateMachineProvider build : configured) {
                if (!stored.isDeployed() || build.specificationVersion() != stored.version()) {
                    continue;
                }
                List<Path> files = Fingerprint.files(build).toList();
                long content = files.size() == 1 ? Fingerprint.ofContent(files.get(0)) : 0;
                if (content != 0
                        && content != stored.fingerprint()
                        && content != Fingerprint.ofContent(stored.file())) {
                    return Optional.of(new FixedJar(files.get(0), stored.version()));
                }
            }
        }
        return Optional.empty();
    }

    /** Lets the configured builds that equal an installed fix run in its place. A node without deployment loads no stored jar. */
    public static void recognize(List<StateMachineProvider> configured, Path dataDirectory) {
        try {
            for (StoredJar stored : StoredJar.inUse(dataDirectory)) {
                long content = stored.fix() == null ? 0 : Fingerprint.ofContent(stored.file());
                configured.stream()
                        .filter(build ->
                                content != 0 && Fingerprint.ofContents(build).containsValue(content))
                        .forEach(build -> VariantJar.markAsFix(build, stored.fingerprint()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Durably stores a copy as the latest fix of the deployed jar with this fingerprint. The caller checks the results. */
    public StoredJar storeIn(Path dataDirectory, long replaced) throws IOException {
        Path folder = Directories.create(dataDirectory.resolve(StoredJar.FOLDER));
        long millis = StoredJar.in(dataDirectory).stream()
                .mapToLong(jar -> jar.fix() == null ? 0 : jar.fix().millis() + 1)
                .reduce(System.currentTimeMillis(), Math::max);
        Path partial = folder.resolve(UUID.randomUUID() + JarStore.PARTIAL);
        try {
            JarStore.requireRoom(folder, Files.size(file));
            Files.copy(file, partial);
            DurableFile.force(partial);
            StoredJar stored = StoredJar.of(
                    dataDirectory, version, new StoredJar.Fix(replaced, millis), StoredJar.sha256(partial));
            Files.move(partial, stored.file(), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.force(folder);
            DurableFile.force(dataDirectory);
            return stored;
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
