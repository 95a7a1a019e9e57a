package io.dsfm.service.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dsfm.service.store.Checkpoint;
import io.dsfm.service.store.Store;
import io.dsfm.statemachine.internal.KeptFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints of the disk engine, and stores that are reopened from them. */
@Timeout(120)
class CheckpointTest {

    private static final List<String> TABLES = List.of("a", "b", "c", "d");
    private static final byte[] SECRET = "Qx7 Zebulon Wharf".getBytes(UTF_8);

    @TempDir
    Path directory;

    @TempDir
    Path owners;

    private final Random random = new Random(1);

    private record Kept(Path directory, byte[] description) {}

    @Test
    void holdsTheRowsOfItsBeginningWhateverIsWrittenMeanwhile() throws Exception {
        Store store = new DiskEngine().create(settings());
        for (int round = 1; round <= TABLES.size(); round++) {
            change(store, round, 2_000);
            Map<String, String> expected = rows(store);
            Kept kept;
            try (Checkpoint checkpoint = begin(store)) {
                change(store, TABLES.size(), 500); // also creates tables
                FutureTask<Kept> writing = new FutureTask<>(() -> write(checkpoint));
                new Thread(writing).start();
                while (!writing.isDone()) {
                    change(store, TABLES.size(), 10);
                }
                kept = writing.get();
            }
            store.close();
            try (Store discarded = reopen(kept, settings())) {
                change(discarded, TABLES.size(), 100);
                keep(discarded); // flushes, which must leave the first checkpoint alone
            }

            store = reopen(kept, settings());

            assertThat(rows(store)).isEqualTo(expected);
        }
        store.close();
    }

    @Test
    void sharesTheFilesThatHaveNotChanged() throws IOException {
        try (Store store = new DiskEngine().create(settings())) {
            change(store, 1, 2_000);
            Path first = tableFiles(keep(store)).get(0);
            change(store, 1, 1);

            List<Path> second = tableFiles(keep(store));

            assertThat(second).hasSize(2);
            assertThat(Files.isSameFile(second.get(0), first)).isTrue();
        }
    }

    @Test
    void refusesAnyFileThatIsMissingShortOrDamaged() throws IOException {
        Kept kept;
        try (Store store = new DiskEngine().create(settings())) {
            change(store, 2, 2_000);
            kept = keep(store);
        }
        for (Path file : files(KeptDatabase.filesIn(kept.directory()))) {
            byte[] intact = Files.readAllBytes(file);
            if (intact.length > 0) {
                byte[] flipped = intact.clone();
                flipped[intact.length / 3] ^= 1;
                Files.write(file, flipped);
                assertRefused(kept, file);
                Files.write(file, Arrays.copyOf(intact, intact.length - 1));
                assertRefused(kept, file);
            }
            Files.delete(file);
            assertRefused(kept, file);
            Files.write(file, intact);
        }
        reopen(kept, settings()).close();

        KeptDirectories.delete(kept.directory());
        assertThatIOException().isThrownBy(() -> reopen(kept, settings())).withMessageContaining("set 'directory'");
        assertThat(directory).isEmptyDirectory();
    }

    private void assertRefused(Kept kept, Path file) {
        assertThatIOException()
                .isThrownBy(() -> reopen(kept, settings()))
                .withMessageContaining(String.valueOf(file.getFileName()));
    }

    @Test
    void isDeletedByTheNextInstanceOnceItsOwnerIsGone() throws IOException {
        Kept orphan;
        Kept owned;
        try (Store store = new DiskEngine().create(settings())) {
            change(store, 1, 10);
            orphan = keep(store);
            owned = keep(store);
        }
        Files.delete(Path.of(Files.readString(orphan.directory().resolve(KeptFiles.OWNER_FILE))));

        new DiskEngine().create(settings()).close();

        assertThat(orphan.directory()).doesNotExist();
        reopen(owned, settings()).close();
    }

    @Test
    void aRestartDoesNotPostponeAnErasureThatIsDue() throws Exception {
        NativeLibrary.load(directory);
        Database neverErased = Database.open(ScratchDirectory.create(directory), DiskSettings.parse(settings()), 0);
        Kept kept;
        try (Store store = new DiskStore(neverErased, Map.of())) {
            store.put("a", new byte[] {1}, SECRET);
            KeptDirectories.delete(keep(store).directory());
            store.put("a", new byte[] {1}, null);
            kept = keep(store);
        }
        assertThat(holdsSecret(kept)).isTrue();
        Map<String, String> erasing = new HashMap<>(settings());
        erasing.put("max-age", "86400s");

        try (Store store = reopen(kept, erasing)) {
            while (holdsSecret(keep(store))) {
                Thread.sleep(10);
            }
            assertThat(rows(store)).isEmpty();
        }
    }

    private static boolean holdsSecret(Kept kept) throws IOException {
        for (Path file : files(kept.directory())) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(new String(SECRET, UTF_8))) {
                return true;
            }
        }
        return false;
    }

    private Map<String, String> settings() {
        return Map.of("directory", directory.toString());
    }

    private void change(Store store, int tables, int writes) {
        for (int i = 0; i < writes; i++) {
            byte[] key = ByteBuffer.allocate(Integer.BYTES)
                    .putInt(random.nextInt(1_000))
                    .array();
            byte[] value = new byte[random.nextInt(50)];
            random.nextBytes(value);
            boolean isDeletion = writes > 1 && random.nextInt(4) == 0;
            store.put(TABLES.get(random.nextInt(tables)), key, isDeletion ? null : value);
        }
    }

    private static Map<String, String> rows(Store store) {
        Map<String, String> rows = new HashMap<>();
        for (String table : TABLES) {
            List<byte[]> all = store.scan(table, new byte[0], null, false, 1_001);
            for (int i = 0; i < all.size(); i += 2) {
                rows.put(table + Arrays.toString(all.get(i)), Arrays.toString(all.get(i + 1)));
            }
        }
        return rows;
    }

    private static Checkpoint begin(Store store) {
        return Objects.requireNonNull(store.checkpoint());
    }

    private Kept keep(Store store) throws IOException {
        try (Checkpoint checkpoint = begin(store)) {
            return write(checkpoint);
        }
    }

    private Kept write(Checkpoint checkpoint) throws IOException {
        ByteArrayOutputStream description = new ByteArrayOutputStream();
        Path kept = checkpoint.write(Files.createTempDirectory(owners, "owner"), description);
        return new Kept(kept, description.toByteArray());
    }

    private static Store reopen(Kept kept, Map<String, String> settings) throws IOException {
        return new DiskEngine().reopen(settings, new ByteArrayInputStream(kept.description()));
    }

    private static List<Path> tableFiles(Kept kept) throws IOException {
        return files(kept.directory()).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
