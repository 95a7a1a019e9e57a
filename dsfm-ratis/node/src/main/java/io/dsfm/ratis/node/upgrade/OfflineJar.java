package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.jar.Fingerprint;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.ratis.node.upgrade.version.StoredJar;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Keeps a copy of a service's jar on a node without deployment, for offline readers of its log. The node never loads it. */
final class OfflineJar {
    private OfflineJar() {}

    static void keep(StateMachineProvider build, Path directory) throws IOException {
        List<StoredJar> earlier = StoredJar.in(directory);
        boolean isEmbedded = !(build instanceof VariantJar)
                && build.hostedClass().getClassLoader() == OfflineJar.class.getClassLoader();
        if (isEmbedded || earlier.stream().anyMatch(StoredJar::isDeployed)) {
            return;
        }
        List<Path> files = List.copyOf(Fingerprint.ofContents(build).keySet());
        if (files.size() != 1 || !Files.isRegularFile(files.get(0))) {
            return;
        }
        StoredJar copy = StoredJar.of(directory, build.specificationVersion(), false, StoredJar.sha256(files.get(0)));
        // The log needs the disk more.
        if (earlier.contains(copy) || directory.toFile().getUsableSpace() < 10 * Files.size(files.get(0))) {
            return;
        }
        Path partial = Directories.create(directory.resolve(StoredJar.FOLDER)).resolve("configured.part");
        Files.copy(files.get(0), partial, StandardCopyOption.REPLACE_EXISTING);
        DurableFile.force(partial);
        for (StoredJar old : earlier) {
            Files.delete(old.file());
        }
        Files.move(partial, copy.file(), StandardCopyOption.ATOMIC_MOVE);
    }
}
