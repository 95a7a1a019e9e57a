package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SubmitQueueTest {

    private final SubmitQueue queue = new SubmitQueue(4);
    private final List<Request> taken = new ArrayList<>();

    @Test
    void asksForOneDrainPerBatchAndKeepsTheOrder() {
        List<Request> requests = List.of(request(0, 0), request(0, 1), request(0, 2));

        assertThat(requests.stream().map(queue::add)).containsExactly(true, false, false);
        queue.drain(taken::add);

        assertThat(taken).isEqualTo(requests).allMatch(request -> request.next == null);
        assertThat(queue.add(request(0, 3))).isTrue();
    }

    @Test
    void asksForAnotherDrainWhenARequestIsAddedDuringOne() {
        Request late = request(0, 1);
        queue.add(request(0, 0));

        queue.drain(request -> assertThat(queue.add(late)).isTrue());
        queue.drain(taken::add);

        assertThat(taken).containsExactly(late);
    }

    @Test
    void failsRequestsAddedBeforeAndAfterItEnds() {
        Request before = request(0, 0);
        Request after = request(0, 1);
        queue.add(before);

        queue.end(() -> new RefusedException("closed"));
        queue.add(after);

        assertThat(before).isCompletedExceptionally();
        assertThat(after).isCompletedExceptionally();
    }

    @Test
    void losesNoRequestOrDrainAndKeepsTheOrderOfEachThread() throws InterruptedException {
        int threads = 4;
        int each = 5_000;
        Semaphore drains = new Semaphore(0);
        IntStream.range(0, threads)
                .forEach(thread -> new Thread(() -> {
                            for (int i = 0; i < each; i++) {
                                drains.release(queue.add(request(thread, i)) ? 1 : 0);
                            }
                        })
                        .start());

        while (taken.size() < threads * each) {
            assertThat(drains.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            queue.drain(taken::add);
        }

        List<Long> inOrder = LongStream.range(0, each).boxed().toList();
        IntStream.range(0, threads)
                .forEach(thread -> assertThat(taken.stream()
                                .filter(request -> request.input.length == thread)
                                .map(request -> request.deadlineNanos)
                                .toList())
                        .isEqualTo(inOrder));
    }

    /** Returns a request that tells its thread by the input's length, and its position by the deadline. */
    private static Request request(int thread, int position) {
        return new Request(new byte[thread], Release.GROUP, position);
    }
}
