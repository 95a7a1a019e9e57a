package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps a jar of each configured version on a node without deployment, for backups and archives. The node never loads them. */
public final class OfflineJar {
    /** A jar is copied only if the disk has room for it this many times, because the log needs the disk more. */
    private static final int ROOM_FACTOR = 10;

    private OfflineJar() {}

    /** Copies the first build of each version, and deletes all other copies but those of earlier versions in the log. */
    public static void keep(List<StateMachineProvider> builds, Set<Integer> versionsOfLog, Path directory)
            throws IOException {
        List<StoredJar> earlier = StoredJar.in(directory);
        if (earlier.stream().anyMatch(StoredJar::isDeployed)) {
            return;
        }
        Map<Integer, StoredJar> kept = new HashMap<>();
        for (StateMachineProvider build : builds) {
            boolean isEmbedded = !Variants.isFromSource(build)
                    && Variants.unwrap(build).hostedClass().getClassLoader() == OfflineJar.class.getClassLoader();
            List<Path> files = isEmbedded
                    ? List.of()
                    : List.copyOf(Fingerprint.ofContents(build).keySet());
            boolean isSingleJar = files.size() == 1 && Files.isRegularFile(files.get(0));
            if (isSingleJar && !kept.containsKey(build.specificationVersion())) {
                kept.put(build.specificationVersion(), copy(files.get(0), build.specificationVersion(), directory));
            }
        }
        for (StoredJar old : earlier) {
            boolean isOnlyCopy = versionsOfLog.contains(old.version()) && !kept.containsKey(old.version());
            if (!kept.containsValue(old) && !isOnlyCopy) {
                Files.delete(old.file());
            }
        }
    }

    private static StoredJar copy(Path jar, int version, Path directory) throws IOException {
        StoredJar copy = StoredJar.of(directory, version, false, StoredJar.sha256(jar));
        if (!Files.exists(copy.file()) && directory.toFile().getUsableSpace() >= ROOM_FACTOR * Files.size(jar)) {
            Path partial =
                    Directories.create(directory.resolve(StoredJar.FOLDER)).resolve("configured.part");
            Files.copy(jar, partial, StandardCopyOption.REPLACE_EXISTING);
            DurableFile.force(partial);
            Files.move(partial, copy.file(), StandardCopyOption.ATOMIC_MOVE);
        }
        return copy;
    }
}
