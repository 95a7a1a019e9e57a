package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Stores objects as files, which only their owner can read. */
record DirectoryStore(Path root) implements ObjectStore {

    private static final int PAGE_KEYS = 1000;
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    @Override
    public List<String> list(String folder, String after) throws IOException {
        List<String> keys = new ArrayList<>();
        for (Path path : children(folder, "*")) {
            String key = folder + path.getFileName();
            boolean mayHaveLaterKeys = key.compareTo(after) > 0 || after.startsWith(key + "/");
            if (keys.size() < PAGE_KEYS && mayHaveLaterKeys) {
                keys.addAll(Files.isDirectory(path) ? list(key + "/", after) : List.of(key));
            }
        }
        return keys;
    }

    private List<Path> children(String folder, String glob) throws IOException {
        try {
            return FileTree.list(root.resolve(folder), glob).stream().sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public InputStream get(String key, long offset) throws IOException {
        return Channels.newInputStream(Files.newByteChannel(root.resolve(key)).position(offset));
    }

    @Override
    public void put(String key, InputStream content, long expectedBytes) throws IOException {
        // After an unmount, objects must not continue on the disk underneath.
        if (!key.startsWith(Archive.GROUP) && !Files.isDirectory(root.resolve(Archive.GROUP))) {
            throw new IOException("the directory is missing or not mounted: " + root);
        }
        for (Path old : children("partial", "dsfm-*.part")) {
            if (System.currentTimeMillis() - old.toFile().lastModified() > ABANDONED_MILLIS) {
                Files.deleteIfExists(old);
            }
        }
        Path file = root.resolve(key);
        Path partial = Files.createTempFile(Directories.create(root.resolve("partial")), "dsfm-", ".part");
        try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
            content.transferTo(new WriteControl(true).to(out.getChannel()));
            DurableFile.force(partial);
            Path folder = Directories.create(Objects.requireNonNull(file.getParent()));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            for (; folder != null && folder.startsWith(root); folder = folder.getParent()) {
                DurableFile.force(folder);
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Files.deleteIfExists(root.resolve(key));
        boolean unused = root.resolve(key).toFile().getParentFile().delete(); // succeeds once it is empty
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
