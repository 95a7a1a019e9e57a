package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the rings with a plain list while they wrap, grow, shrink and roll back. */
final class ResponseCacheTest {
    private static final int COUNT_MAX = 40;
    private static final int BYTES_MAX = 6_000;

    private final UndoLog undo = new UndoLog();
    private final ResponseCache cache = new ResponseCache(undo);
    private final ReplicaCursor cursor = new ReplicaCursor(() -> 1);
    private final ArrayDeque<Marked> marks = new ArrayDeque<>();
    private List<Response> expected = new ArrayList<>();
    private long nextNumber = 1;

    private record Marked(long index, long nextNumber, List<Response> responses) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void holdsTheSameResponsesAsAList(long seed) {
        Random random = new Random(seed);
        for (long index = 1; index <= 400; index++) {
            if (random.nextInt(3) > 0 && undo.mark(index - 1)) {
                marks.add(new Marked(index - 1, nextNumber, List.copyOf(expected)));
            }
            undo.onExecute(index);
            cursor.nextEntry(InputBatch.of(1, index, index * 400_000_000L, List.of(), new byte[0]));
            for (int left = random.nextInt(4) == 0 ? random.nextInt(60) : 1; left > 0; left--) {
                execute(random);
            }
            if (random.nextInt(5) == 0 && !marks.isEmpty()) {
                rollBack(random.nextInt(marks.size()));
            } else if (random.nextInt(2) == 0) {
                long oldest = undo.forgetBefore(index - random.nextInt(4));
                marks.removeIf(marked -> marked.index < oldest);
            }
            assertThat(isAsExpected()).as("seed=%d, index=%d", seed, index).isTrue();
        }
    }

    private void execute(Random random) {
        long acknowledged = random.nextInt(8) == 0 ? nextNumber - 1 - random.nextInt(3) : 0;
        cache.trySave();
        cache.dropThrough(acknowledged, cursor.timestampNanos());
        expected.removeIf(response -> response.requestNumber() <= acknowledged);

        cursor.nextInput(1, "");
        byte[] output = new byte[random.nextInt(10) == 0 ? random.nextInt(1_024) : random.nextInt(40)];
        random.nextBytes(output);
        Response response = new Response(
                nextNumber++,
                cursor.index(),
                cursor.sequence(),
                cursor.timestampNanos(),
                7,
                Digest64.of(output),
                output);
        if (random.nextInt(6) == 0) {
            cache.add(response);
        } else {
            cache.add(response.requestNumber(), cursor, 7, response.outputDigest(), output, output.length);
        }
        cache.limit(COUNT_MAX, BYTES_MAX);
        expected.add(response);
        while (expected.size() > COUNT_MAX
                || expected.stream().mapToInt(each -> each.output().length).sum() > BYTES_MAX) {
            expected.remove(0);
        }
    }

    private void rollBack(int marksSkipped) {
        for (int i = 0; i < marksSkipped; i++) {
            marks.removeLast();
        }
        Marked target = marks.getLast();
        undo.revertTo(target.index);
        expected = new ArrayList<>(target.responses);
        nextNumber = target.nextNumber;
    }

    private boolean isAsExpected() {
        return cache.size() == expected.size()
                && cache.digest()
                        == expected.stream().mapToLong(Response::digest).sum()
                && expected.stream().allMatch(response -> {
                    Response cached = cache.find(response.requestNumber());
                    return cached.digest() == response.digest() && Arrays.equals(cached.output(), response.output());
                });
    }
}
