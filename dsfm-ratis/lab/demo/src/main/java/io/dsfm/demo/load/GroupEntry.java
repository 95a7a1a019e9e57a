package io.dsfm.demo.load;

import io.dsfm.demo.load.Outstanding.Input;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.Submission;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.Recipient;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Order entry through a {@link GroupClient} in this process.
 *
 * <p>Threading: see {@link OrderEntry}. Results arrive on a client thread, except that recovered results are delivered
 * by the thread that calls {@link #resume}.
 */
public final class GroupEntry implements OrderEntry {

    private final ClientOptions options;
    private final Function<ClientOptions, GroupClient> connect;
    private final Receiver receiver;

    /** Volatile because {@link #submit} and {@link #resume} may run on different threads. */
    private volatile @Nullable GroupClient client;

    /** Does not connect before {@link #resume}. */
    public GroupEntry(ClientOptions options, Function<ClientOptions, GroupClient> connect, Receiver receiver) {
        this.options = options;
        this.connect = connect;
        this.receiver = receiver;
    }

    @Override
    public long resume(Outstanding outstanding) throws InterruptedException, ExecutionException, TimeoutException {
        if (client != null) {
            throw new IllegalStateException("resume was called twice: clientId=" + options.clientId());
        }
        GroupClient started = connect.apply(options);
        client = started;
        long executed = started.ready().get(options.deadline().toNanos(), TimeUnit.NANOSECONDS);
        recoverResults(outstanding.through(executed), outstanding.nextSequence());
        outstanding.above(executed).forEach(input -> submit(input.requestNumber(), input.bytes()));
        return executed;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // outcomes go to the receiver
    public void submit(long requestNumber, byte[] input) {
        GroupClient started = client;
        if (started == null) {
            throw new IllegalStateException("submit was called before resume: clientId=" + options.clientId());
        }
        Submission submission = started.submit(input, Release.GROUP);
        submission.released().thenAccept(result -> receiver.onReleased(requestNumber, result));
        submission.settled().whenComplete((result, failure) -> {
            if (failure == null) {
                receiver.onSettled(requestNumber, result);
            } else {
                receiver.onFailed(requestNumber, failure);
            }
        });
    }

    /**
     * Recovers the results of already executed inputs from the result stream. Skips results that the trader already
     * has. Passes on all others, including duplicates and results of inputs never submitted, so that the verifier can
     * detect them.
     */
    private void recoverResults(List<Input> inputs, long fromSequence) throws InterruptedException, TimeoutException {
        Set<Long> asked = inputs.stream().map(Input::requestNumber).collect(Collectors.toSet());
        Set<Long> missing = new HashSet<>(asked);
        if (missing.isEmpty()) {
            return;
        }
        long last = inputs.get(inputs.size() - 1).requestNumber();
        StreamOptions wanted = StreamOptions.builder(options.addresses())
                .group(options.group())
                .from(fromSequence)
                .filter(new ResultFilter(Set.of(options.clientId()), Set.of()))
                .build();
        try (ResultStream stream = ResultStream.open(wanted)) {
            while (!missing.isEmpty()) {
                StreamResult streamed = stream.take(options.deadline());
                if (streamed == null) {
                    throw new TimeoutException("timed out reading the result stream: clientId=" + options.clientId()
                            + ", from=" + stream.nextSequence());
                }
                missing.remove(streamed.number());
                if (asked.contains(streamed.number()) || streamed.number() > last) {
                    receiver.onSettled(streamed.number(), result(streamed));
                }
            }
        }
    }

    /** The result as its sender would have received it. The stream also has the events for others. */
    private static Result result(StreamResult streamed) {
        Recipient sender = new Recipient("", streamed.clientId());
        List<Result.Event> events = streamed.events().stream()
                .filter(event -> event.audience() == null || event.audience().includes(sender))
                .map(event -> new Result.Event(event.type(), event.payload()))
                .toList();
        return new Result(
                streamed.number(),
                streamed.index(),
                streamed.sequence(),
                streamed.timestampNanos(),
                streamed.reply(),
                events);
    }

    @Override
    public void close() {
        GroupClient started = client;
        if (started != null) {
            started.close();
        }
    }
}
