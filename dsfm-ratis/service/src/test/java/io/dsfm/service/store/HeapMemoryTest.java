package io.dsfm.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the leaves that a store or view can reach. */
class HeapMemoryTest {

    private static final int ROWS = 6_400;

    /** A row of 8 + 16 bytes and its two offsets take 32 of a leaf's 1,024 bytes. */
    private static final int FULL_LEAVES = ROWS / 32;

    private final HeapStore store = new HeapStore();

    @BeforeEach
    void load() {
        for (int i = 0; i < ROWS; i++) {
            put(i, new byte[16]);
        }
    }

    @Test
    void anAscendingLoadLeavesFullLeaves() throws Exception {
        assertThat(leaves(store)).hasSize(FULL_LEAVES);
    }

    @Test
    void deletingRowsFreesLeaves() throws Exception {
        for (int i = 0; i < ROWS; i++) {
            put(i, i % 32 == 0 ? new byte[16] : null);
        }
        assertThat(leaves(store)).hasSizeLessThanOrEqualTo(4 * FULL_LEAVES / 32);

        for (int i = 0; i < ROWS; i += 32) {
            put(i, null);
        }
        assertThat(leaves(store)).hasSize(1);
    }

    @Test
    void copiesOnlyTheWrittenLeafAndOnlyWhileAViewIsOpen() throws Exception {
        View view = store.freeze();
        put(0, new byte[16]);
        Set<Leaf> copies = leaves(store);
        copies.removeAll(leaves(view));
        assertThat(copies).hasSize(1);

        view.close();
        Set<Leaf> before = leaves(store);
        put(ROWS - 1, new byte[16]);
        assertThat(leaves(store)).isEqualTo(before);
        assertThat(leaves(view)).isEmpty();
    }

    private void put(long key, byte @Nullable [] value) {
        store.put("t", ByteBuffer.allocate(Long.BYTES).putLong(key).array(), value);
    }

    private static Set<Leaf> leaves(View view) throws IllegalAccessException {
        Set<Leaf> leaves = new HashSet<>();
        collect(view, leaves);
        return leaves;
    }

    private static void collect(@Nullable Object object, Set<Leaf> leaves) throws IllegalAccessException {
        if (object instanceof Leaf leaf) {
            leaves.add(leaf);
        } else if (object instanceof Map<?, ?> roots) {
            collect(roots.values().toArray(), leaves);
        } else if (object instanceof Object[] children) {
            for (Object child : children) {
                collect(child, leaves);
            }
        } else if (object instanceof View || object instanceof Branch) {
            for (Field field : object.getClass().getDeclaredFields()) {
                field.setAccessible(true);
                collect(field.get(object), leaves);
            }
        }
    }
}
