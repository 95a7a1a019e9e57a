package io.dsfm.ratis.cli.pairs;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.call.LoggedRequests;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.proto.Calls.Call;
import io.dsfm.ratis.proto.Calls.Item;
import io.dsfm.ratis.proto.Calls.Receipt;
import io.dsfm.ratis.proto.Calls.Reply;
import io.dsfm.ratis.proto.LoggedInput;
import io.dsfm.ratis.proto.RestoredCall;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.StreamResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds consecutive calls of one stream in a group's retained results, in order. The receiver's results have each call's method
 * and outcome. Requests, and everything on the sender's side, come from the log, which is usually shorter. A restored group also has the
 * calls in its backup's log.
 *
 * <p>Threading: one thread.
 */
final class CallSearch {

    private static final Duration STEP = Duration.ofMillis(50);

    /** Hears of each call that is found, once. */
    interface Listener {
        void onCall(PastCall call) throws Exception;
    }

    private final Side side;
    private final boolean isReceiver;
    private final String peer;
    private final long stream;
    private final long last;
    private long next;
    /** The newest result when the search began. */
    private long lastSequence = ResultStream.UNKNOWN;

    private CallSearch(Side side, boolean isReceiver, String peer, long stream, long first, long last) {
        this.side = side;
        this.isReceiver = isReceiver;
        this.peer = peer;
        this.stream = stream;
        this.next = first;
        this.last = last;
    }

    static CallSearch atReceiver(Direction direction, long stream, long first, long last) {
        Side receiver = Objects.requireNonNull(direction.receiver());
        return new CallSearch(receiver, true, direction.sender().name(), stream, first, last);
    }

    static CallSearch atSender(Direction direction, long stream, long first, long last) {
        return new CallSearch(direction.sender(), false, direction.peer(), stream, first, last);
    }

    void run(Listener listener) throws Exception {
        StreamOptions options = side.group()
                .streamOptions()
                .from(StreamOptions.OLDEST)
                .source(StreamOptions.Source.LEADER)
                .build();
        try (LoggedRequests requests = new LoggedRequests(side.group())) {
            scanRestored(listener);
            while (true) {
                try (ResultStream results = ResultStream.open(options)) {
                    scan(results, requests, listener);
                    return;
                } catch (StreamEndedException e) {
                    // A busy group may discard its oldest results faster than they are read. Then they are read no
                    // more.
                    if (e.reason() != StreamEndedException.Reason.TOO_OLD) {
                        throw new CommandException(
                                e.missing() == null ? ExitCode.FAILED : ExitCode.NOT_PERMITTED,
                                "the results of " + side.name() + " cannot be read: " + e.getMessage(),
                                e);
                    }
                }
            }
        }
    }

    private void scanRestored(Listener listener) throws Exception {
        try (RestoredCallReader reader = new RestoredCallReader(side)) {
            for (List<RestoredCall> page = reader.nextPage();
                    !page.isEmpty() && next <= last;
                    page = reader.nextPage()) {
                for (RestoredCall call : page) {
                    StreamResult result =
                            ResultCodec.decode(ByteBuffer.wrap(call.getResult().toByteArray()));
                    Receipt receipt = receipt(result);
                    if (receipt != null) {
                        report(
                                result,
                                receipt,
                                ServiceBytes.parse(call.getInput().toByteArray())
                                        .body(),
                                listener);
                    }
                }
            }
        }
    }

    private void scan(ResultStream results, LoggedRequests requests, Listener listener) throws Exception {
        while (next <= last && !hasReadAll(results)) {
            StreamResult result = results.take(STEP);
            if (result == null) {
                if (results.disconnectedFor().compareTo(side.group().deadline()) > 0) {
                    throw CommandException.unreachable(
                            "no node of " + side.name() + " sends its results: " + results.lastFailure());
                }
                continue;
            }
            Receipt receipt = receipt(result);
            if (receipt != null) {
                LoggedInput logged = requests.of(result, results.groupId());
                ByteString input = logged.hasInput()
                        ? ServiceBytes.parse(logged.getInput().toByteArray()).body()
                        : null;
                report(result, receipt, input, listener);
            }
        }
    }

    private void report(StreamResult result, Receipt receipt, @Nullable ByteString input, Listener listener)
            throws Exception {
        PastCall call = isReceiver ? executed(result, receipt, input) : settled(result, input);
        if (call != null) {
            next = call.number() + 1;
            listener.onCall(call);
        }
    }

    private boolean hasReadAll(ResultStream results) {
        if (lastSequence == ResultStream.UNKNOWN) {
            lastSequence = results.newestSequence();
        }
        return lastSequence == 0 || (lastSequence > 0 && results.nextSequence() > lastSequence);
    }

    /** Returns null unless the result may have executed or settled one of the wanted calls. */
    private @Nullable Receipt receipt(StreamResult result) throws IOException {
        ServiceBytes.Parsed reply = ServiceBytes.parse(result.reply());
        if (!reply.name().equals(isReceiver ? "$Call" : "$Reply")) {
            return null;
        }
        Receipt receipt = Receipt.parseFrom(reply.body());
        boolean isWanted = receipt.getReceivedThrough() >= next && receipt.getReceivedThrough() <= last;
        boolean hasCall = isReceiver
                ? receipt.getStream() == stream
                : !receipt.getMethod().isEmpty();
        return isWanted && hasCall ? receipt : null;
    }

    private @Nullable PastCall executed(StreamResult result, Receipt receipt, @Nullable ByteString input)
            throws IOException {
        if (input == null) {
            return new PastCall(
                    stream, receipt.getReceivedThrough(), receipt.getMethod(), null, receipt.getOutcome(), result);
        }
        Call call = Call.parseFrom(input);
        return call.getFrom().equals(peer) ? PastCall.of(call.getItem(), receipt.getOutcome(), result) : null;
    }

    private @Nullable PastCall settled(StreamResult result, @Nullable ByteString input) throws IOException {
        if (input == null) {
            return null;
        }
        Reply reply = Reply.parseFrom(input);
        Item item = reply.getItem();
        if (!reply.getPeer().equals(peer) || item.getStream() != stream || item.getNumber() < next) {
            return null;
        }
        Receipt receipt = reply.getReceipt();
        return PastCall.of(item, receipt.getKind() == Receipt.Kind.DONE ? receipt.getOutcome() : null, result);
    }
}
