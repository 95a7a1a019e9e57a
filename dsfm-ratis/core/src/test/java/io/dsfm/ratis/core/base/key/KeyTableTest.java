package io.dsfm.ratis.core.base.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key table across many chunks, segments and milestones. */
final class KeyTableTest {

    private final UndoLog undo = new UndoLog();
    private final StrictStorage storage = new StrictStorage();
    private final KeyTable table = new KeyTable(undo, storage);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void agreesWithAMapThroughEvictionsRollbacksAndSnapshots(int seed) throws IOException {
        Random random = new Random(seed);
        KeyLimits limits = new KeyLimits(5, 60, 900_000, 900_000, seed % 2 == 0 ? KeyFormat.COMPACT : KeyFormat.FIXED);
        table.limit(limits, 0);
        Map<RequestKey, Response> model = new LinkedHashMap<>();
        List<Map<RequestKey, Response>> marked = new ArrayList<>();
        KeyTable.Frozen frozen = table.freeze();
        long frozenDigest = table.digest();
        int committed = 0;
        for (int step = 1, now = 0; step <= 200; step++, now += random.nextInt(30) == 0 ? random.nextInt(80) : 1) {
            undo.mark(marked.size());
            table.onMarked();
            marked.add(new LinkedHashMap<>(model));
            undo.onExecute(marked.size());
            table.expire(now);
            assertThat(table.usage(now).bytes()).isEqualTo(evict(model, limits, now));
            for (int i = random.nextInt(500); i > 0; i--) {
                RequestKey key = new RequestKey(0, random.nextInt(15_000));
                assertThat(table.find(key)).isEqualTo(model.get(key));
                if (!model.containsKey(key)) {
                    byte[] output = new byte[random.nextInt(random.nextInt(400) == 0 ? 100_000 : 40)];
                    for (int set = 0; set < output.length / 4; set++) {
                        output[random.nextInt(output.length)] = (byte) random.nextInt();
                    }
                    model.put(key, response(random.nextLong() >>> random.nextInt(64), now, output));
                    table.add(new KeyRecord(key, model.get(key)));
                }
            }
            if (step % 10 == 0) {
                KeyTable restored = new KeyTable(new UndoLog(), new StrictStorage());
                var in = new DataInputStream(new ByteArrayInputStream(writeAndClose(frozen)));
                restored.readFrom(in, SnapshotFormat.oldestFor(false, true, limits), now);
                assertThat(restored.digest()).isEqualTo(frozenDigest);
            } else if (step % 10 == 6 && step > 10) {
                frozen = table.freeze();
                frozenDigest = table.digest();
            }
            int target = random.nextInt(committed, marked.size());
            if (random.nextInt(6) == 0) {
                undo.revertTo(target);
                model = marked.get(target);
                marked.subList(target, marked.size()).clear();
            } else {
                committed = target;
                undo.forgetBefore(committed);
            }
        }
        undo.clear();
        table.expire(Integer.MAX_VALUE);
        assertThat(storage.live).isEmpty();
    }

    /** Returns the remaining size. */
    private static long evict(Map<RequestKey, Response> model, KeyLimits limits, long now) {
        long bytes = model.values().stream()
                .mapToLong(first -> limits.keyBytes() + first.output().length)
                .sum();
        for (var oldest = model.values().iterator(); oldest.hasNext(); ) {
            Response first = oldest.next();
            if (now - first.timestampNanos()
                    > (bytes > limits.softBytesMax() ? limits.minRetentionNanos() : limits.retentionNanos())) {
                bytes -= limits.keyBytes() + first.output().length;
                oldest.remove();
            } else {
                break; // the rest is younger
            }
        }
        return bytes;
    }

    @Test
    void aRecordLeavesRoomForTheIndexWithin64BytesPlusItsReply() throws IOException {
        fill(1_000);

        assertThat(table.usage(0).bytes()).isEqualTo(1_000 * (64 + 8));
        assertThat(writeAndClose(table.freeze())).hasSizeLessThan(1_000 * (52 + 8));
    }

    @Test
    void neitherNewKeysNorAMassEvictionReadMuch() {
        fill(100_000);

        for (int i = 0; i < 10_000; i++) {
            assertThat(table.contains(new RequestKey(1, i))).isFalse();
        }
        table.expire(100_000);

        assertThat(table.usage(100_000).keys()).isEqualTo(10);
        assertThat(storage.readBytes).isLessThan(1 << 20);
    }

    @Test
    void aDamagedKeyIsNeitherTakenForANewOneNorWrittenToASnapshot() {
        fill(20);
        storage.live.iterator().next()[10] ^= 1;

        assertThatThrownBy(() -> table.find(new RequestKey(0, 0))).hasMessageContaining("corrupt record");
        assertThatThrownBy(() -> writeAndClose(table.freeze())).hasMessageContaining("corrupt record");
    }

    @Test
    void aViewOutlivesItsTable() throws IOException {
        fill(100);
        byte[] expected = writeAndClose(table.freeze());
        KeyTable.Frozen frozen = table.freeze();

        table.close();

        assertThat(writeAndClose(frozen)).isEqualTo(expected);
        assertThat(storage.live).isEmpty();
    }

    private void fill(int count) {
        table.limit(new KeyLimits(10, 10, Long.MAX_VALUE, 1, KeyFormat.COMPACT), 0);
        byte[] output = ByteBuffer.allocate(20).putInt(8).putLong(-1).array();
        for (int i = 0; i < count; i++) {
            table.add(new KeyRecord(new RequestKey(0, i), response(1_000_000_000_000L + i, i, output)));
        }
    }

    private static Response response(long sequence, long nanos, byte[] output) {
        return new Response(0, sequence / 2, sequence, nanos, ~sequence, Digest64.of(output), output);
    }

    private static byte[] writeAndClose(KeyTable.Frozen frozen) throws IOException {
        try (frozen) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            frozen.writeTo(new DataOutputStream(bytes));
            return bytes.toByteArray();
        }
    }

    /** Has small chunks, and fails on any use of a freed one. */
    private static final class StrictStorage implements KeyStorage {
        private final Set<byte[]> live = Collections.newSetFromMap(new IdentityHashMap<>());
        private long readBytes;

        @Override
        public int chunkBytes() {
            return 1_000;
        }

        @Override
        public Chunk store(byte[] bytes) {
            live.add(bytes);
            return new Chunk() {
                @Override
                public void read(int offset, byte[] target, int at, int length) {
                    assertThat(live.contains(bytes)).isTrue();
                    readBytes += length;
                    System.arraycopy(bytes, offset, target, at, length);
                }

                @Override
                public void free() {
                    assertThat(live.remove(bytes)).isTrue();
                }
            };
        }
    }
}
