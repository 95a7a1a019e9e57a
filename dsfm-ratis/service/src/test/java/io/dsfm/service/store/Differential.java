package io.dsfm.service.store;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Applies seeded operations to a store and to a {@link TreeMap}. The table grows, churns and shrinks to nothing, twice.
 * Views are compared on another thread while the writes continue.
 */
final class Differential {

    /** How keys are chosen. Each shape reaches other splits and merges. */
    enum KeyShape {
        ASCENDING,
        DESCENDING,
        /** Short keys of few different bytes, so that many are prefixes of each other. */
        SHORT,
        /** Keys that differ only after a long common prefix. Some are larger than a leaf. */
        LONG
    }

    private static final String TABLE = "table";
    private static final int STEPS_PER_PHASE = 5_000;
    private static final byte[] ALPHABET = {0, 1, 127, -128, -1};

    private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    private final Deque<Runnable> heldViews = new ArrayDeque<>();
    private final Deque<Future<?>> checks = new ArrayDeque<>();
    private final ExecutorService reader = Executors.newSingleThreadExecutor();
    private final Store store;
    private final KeyShape shape;
    private final Random random;
    private long counter;

    private Differential(Store store, KeyShape shape, long seed) {
        this.store = store;
        this.shape = shape;
        this.random = new Random(seed);
    }

    static void run(Store store, KeyShape shape, long seed) throws InterruptedException {
        Differential test = new Differential(store, shape, seed);
        try {
            test.runPhases();
        } catch (AssertionError | RuntimeException | ExecutionException e) {
            throw new AssertionError("repeat with -Ddsfm.seed=" + seed, e);
        } finally {
            test.reader.shutdownNow();
        }
    }

    private void runPhases() throws InterruptedException, ExecutionException {
        store.put("neighbour", new byte[] {-1}, new byte[1]);
        for (int round = 0; round < 2; round++) {
            for (int deletePercent : new int[] {0, 40}) {
                for (int i = 0; i < STEPS_PER_PHASE; i++) {
                    step(deletePercent);
                }
                compare(store, model, new byte[0], null, round == 0, Integer.MAX_VALUE);
                store.put("other neighbour", new byte[0], new byte[1]);
            }
            while (!model.isEmpty()) {
                step(90);
            }
            compare(store, model, new byte[0], null, false, 1);
        }
        heldViews.forEach(check -> checks.add(reader.submit(check)));
        for (Future<?> check : checks) {
            check.get();
        }
    }

    private void step(int deletePercent) {
        boolean isDelete = random.nextInt(100) < deletePercent;
        byte[] key = random.nextInt(100) < (isDelete ? 95 : 10) ? existingKey() : newKey();
        byte[] value = isDelete ? null : newValue();
        same(store.put(TABLE, key, value), value == null ? model.remove(key) : model.put(key, value));

        byte[] probe = random.nextBoolean() ? existingKey() : anyKey();
        same(store.get(TABLE, probe), model.get(probe));
        if (random.nextInt(100) == 0) {
            byte[] end = model.keySet().stream()
                    .filter(other -> Arrays.compareUnsigned(other, probe) >= 0)
                    .skip(random.nextInt(60))
                    .findFirst()
                    .orElse(null);
            compare(store, model, probe, end, random.nextBoolean(), 1 + random.nextInt(20));
        }
        if (random.nextInt(1_500) == 0) {
            holdView();
        }
        // Views are held for a while first, so that writes reach them whatever the scheduler does.
        if (!heldViews.isEmpty() && random.nextInt(700) == 0) {
            checks.add(reader.submit(random.nextBoolean() ? heldViews.removeFirst() : heldViews.removeLast()));
        }
    }

    private void holdView() {
        View view = store.freeze();
        NavigableMap<byte[], byte[]> expected = new TreeMap<>(model);
        boolean isDescending = random.nextBoolean();
        byte[] probe = existingKey();
        heldViews.add(() -> {
            try (view) {
                compare(view, expected, new byte[0], null, isDescending, 100);
                same(view.get(TABLE, probe), expected.get(probe));
            }
        });
    }

    private byte[] existingKey() {
        byte[] key = model.ceilingKey(anyKey());
        return key != null ? key : model.isEmpty() ? anyKey() : model.lastKey();
    }

    private byte[] newKey() {
        return key(++counter);
    }

    private byte[] anyKey() {
        return key(random.nextLong(counter + 1));
    }

    private byte[] key(long number) {
        return switch (shape) {
            case ASCENDING -> ByteBuffer.allocate(8).putLong(number).array();
            case DESCENDING -> ByteBuffer.allocate(8).putLong(~number).array();
            case SHORT -> letters(0, random.nextInt(11));
            case LONG -> letters(40, random.nextInt(50) == 0 ? 2_000 : 60);
        };
    }

    private byte[] letters(int zeros, int length) {
        byte[] key = new byte[length];
        for (int i = zeros; i < length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }

    private byte[] newValue() {
        byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 2_000 : random.nextBoolean() ? 300 : 3)];
        random.nextBytes(value);
        return value;
    }

    /** Reads a whole range page by page. */
    private static void compare(
            View view,
            NavigableMap<byte[], byte[]> rows,
            byte[] from,
            byte @Nullable [] end,
            boolean isDescending,
            int rowsMax) {
        NavigableMap<byte[], byte[]> range =
                end == null ? rows.tailMap(from, true) : rows.subMap(from, true, end, false);
        Iterator<Map.Entry<byte[], byte[]>> expected =
                (isDescending ? range.descendingMap() : range).entrySet().iterator();
        List<byte[]> page = view.scan(TABLE, from, end, isDescending, rowsMax);
        while (!page.isEmpty()) {
            if (page.size() / 2 > rowsMax) {
                throw new AssertionError("too many rows: " + page.size() / 2);
            }
            for (int i = 0; i < page.size(); i += 2) {
                Map.Entry<byte[], byte[]> row = expected.next();
                same(page.get(i), row.getKey());
                same(page.get(i + 1), row.getValue());
            }
            byte[] last = page.get(page.size() - 2);
            page = isDescending
                    ? view.scan(TABLE, from, last, true, rowsMax)
                    : view.scan(TABLE, Arrays.copyOf(last, last.length + 1), end, false, rowsMax);
        }
        same(null, expected.hasNext() ? expected.next().getKey() : null);
    }

    private static void same(byte @Nullable [] actual, byte @Nullable [] expected) {
        if (!Arrays.equals(actual, expected)) {
            throw new AssertionError("expected " + Arrays.toString(expected) + " but got " + Arrays.toString(actual));
        }
    }
}
