package io.dsfm.ratis.core.base.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that a local snapshot shares with a table that keeps evicting, erasing and rolling back. */
final class SharedKeysTest {

    private static final SnapshotFile.Identity IDENTITY = new SnapshotFile.Identity("group", "application", 1);
    private static final KeyLimits LIMITS = new KeyLimits(5, 12, 1L << 30, 1L << 30, KeyFormat.COMPACT);

    @TempDir
    private Path directory;

    private final Random random = new Random(1);
    private final Map<RequestKey, Response> model = new HashMap<>();
    private UndoLog undo;
    private KeyTable table;
    private LocalSnapshotStore store;
    private Path data;
    private long now;
    private long step;

    @AfterEach
    void close() {
        undo.clear();
        table.close();
    }

    @Test
    void everyCrashFindsTheKeysOfTheLastSnapshot() throws IOException {
        open(directory.resolve("0"));
        table.limit(LIMITS, 0);
        for (int crash = 1; crash <= 4; crash++) {
            advance(8);
            takeSnapshot();
            advance(random.nextInt(6));
            Map<RequestKey, Response> expected = retained();
            long digest = table.digest();
            long takenAt = now;
            takeSnapshot();
            advance(crash % 2 == 0 ? 30 : 3); // 30 evict all that the snapshot holds

            Path copy = directory.resolve(String.valueOf(crash));
            FileTree.copy(new RaftDirectory(data).localSnapshots(), new RaftDirectory(copy).localSnapshots());
            close();
            open(copy);
            restore();

            assertThat(table.digest()).isEqualTo(digest);
            model.keySet().forEach(key -> assertThat(table.find(key)).isEqualTo(expected.get(key)));
            model.keySet().retainAll(expected.keySet());
            now = takenAt;
        }
    }

    @Test
    void aSnapshotWritesOnlyWhatIsNew() throws IOException {
        open(directory);
        table.limit(new KeyLimits(1_000, 1_000, 1L << 30, 1L << 30, KeyFormat.COMPACT), 0);
        advance(40);
        takeSnapshot();
        Set<Object> before = fileKeys();
        advance(1);

        long writtenBytes = takeSnapshot();

        assertThat(writtenBytes).isLessThan(table.usage(now).bytes() / 10);
        assertThat(fileKeys()).filteredOn(before::contains).hasSizeGreaterThan(3);
    }

    private Set<Object> fileKeys() throws IOException {
        Set<Object> keys = new HashSet<>();
        for (Path file : FileTree.files(new RaftDirectory(data).localSnapshots())) {
            if (!file.endsWith("state")) {
                keys.add(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            }
        }
        return keys;
    }

    private void open(Path path) throws IOException {
        data = path;
        RaftDirectory group = new RaftDirectory(path);
        undo = new UndoLog();
        table = new KeyTable(undo, KeyFile.named(Files.createDirectories(group.temporary())));
        store = new LocalSnapshotStore(group, IDENTITY);
        store.open();
    }

    private Map<RequestKey, Response> retained() {
        Map<RequestKey, Response> retained = new HashMap<>(model);
        retained.values().removeIf(first -> first.timestampNanos() < now - LIMITS.retentionNanos());
        return retained;
    }

    /** Executes entries of about 250 KB. Before some, it executes another and rolls that back. */
    private void advance(int entries) {
        for (int i = 0; i < entries; i++) {
            now++;
            if (random.nextInt(3) == 0) {
                execute(new HashMap<>());
                step--;
                undo.revertTo(step);
                table.onMarked();
            }
            execute(model);
            undo.forgetBefore(step);
            table.eraseEvicted();
        }
    }

    private void execute(Map<RequestKey, Response> added) {
        if (undo.mark(step)) {
            table.onMarked();
        }
        undo.onExecute(++step);
        table.expire(now);
        for (int i = 0; i < 250; i++) {
            byte[] output = new byte[random.nextInt(2_000)];
            random.nextBytes(output);
            RequestKey key = new RequestKey(random.nextLong(), i);
            added.put(key, new Response(0, step, step, now, i, Digest64.of(output), output));
            table.add(new KeyRecord(key, added.get(key)));
        }
    }

    /** Returns the number of bytes written. */
    private long takeSnapshot() throws IOException {
        WriteControl control = new WriteControl(false);
        LocalSnapshotDirectory next = store.create(new EntryId(1, step), control, true);
        Runnable unpin = table.pin();
        try (KeyTable.Shared shared = table.share()) {
            advance(1);
            next.write(1, out -> shared.writeTo(next, new DataOutputStream(out)));
        }
        assertThat(store.tryPublish(next, unpin)).isTrue();
        return control.bytes();
    }

    private void restore() throws IOException {
        LocalSnapshotDirectory current = Objects.requireNonNull(store.current());
        current.read(
                (version, in) -> table.readShared(current, new DataInputStream(in), SnapshotFormat.WITH_COMPACT_KEYS));
        store.onRestored(table.pin());
    }
}
