package io.dsfm.ratis.template;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes several files, or none. Each is staged beside its target, so a full disk or a missing permission shows before the
 * first target changes. A replaced file keeps its permissions, and a symbolic link is followed.
 *
 * <p>Threading: not thread-safe.
 */
final class FileChanges implements AutoCloseable {

    private static final String STAGED_SUFFIX = ".dsfm-update";

    /** From target to staged file, in the order of the renames. */
    private final Map<Path, Path> staged = new LinkedHashMap<>();

    private final List<Path> createdDirectories = new ArrayList<>();

    /** Stages a file, and returns false if the target already has that content. */
    boolean stage(Path file, byte[] content) throws IOException {
        boolean exists = Files.exists(file);
        if (exists && Arrays.equals(Files.readAllBytes(file), content)) {
            return false;
        }
        Path target = exists ? file.toRealPath() : file.toAbsolutePath();
        createDirectory(target.getParent());
        for (Path needed : exists ? List.of(target, target.getParent()) : List.of(target.getParent())) {
            if (!Files.isWritable(needed)) { // otherwise the error would name the staged file
                throw new AccessDeniedException(needed.toString());
            }
        }
        Path copy = target.resolveSibling(target.getFileName() + STAGED_SUFFIX);
        Files.deleteIfExists(copy); // left by a run that was killed
        staged.put(target, copy);
        if (exists) {
            Files.copy(target, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.write(copy, content);
        DurableFile.force(copy);
        return true;
    }

    private void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(directory.getParent());
            createdDirectories.add(Files.createDirectory(directory));
        }
    }

    /** Renames the staged files to their targets, in the order of staging. */
    void commit() throws IOException {
        createdDirectories.clear();
        for (Map.Entry<Path, Path> file : staged.entrySet()) {
            Files.move(file.getValue(), file.getKey(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Deletes whatever was not committed. */
    @Override
    public void close() throws IOException {
        for (Path copy : staged.values()) {
            Files.deleteIfExists(copy);
        }
        for (Path directory : createdDirectories) {
            FileTree.delete(directory);
        }
    }
}
