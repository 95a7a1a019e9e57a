package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.node.monitoring.live.ResultLine;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The newest results of this node's stream, with their inputs, for the live page. Each is formatted once.
 *
 * <p>Threading: any thread that may block.
 */
public final class LatestResults {

    private static final int COUNT = 8;
    /** A busy stream must not delay the rest of the page. */
    private static final long TIMEOUT_MILLIS = 100;

    private final Execution execution;
    private final LoggedInputs inputs;
    private List<byte[]> records = List.of();
    private Map<Id, ResultLine> formatted = Map.of();

    private record Id(long sequence, long chainDigest) {}

    public LatestResults(Execution execution, LogReader log) {
        this.execution = execution;
        this.inputs = new LoggedInputs(log);
    }

    /** Returns the results, newest first. */
    public synchronized List<ResultLine> read() {
        records = execution.stream()
                .latest(COUNT)
                .completeOnTimeout(records, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        List<ResultLine> lines = new ArrayList<>();
        Map<Id, ResultLine> kept = new HashMap<>();
        for (byte[] record : records) {
            Id id = new Id(ResultCodec.sequence(record), ResultCodec.chainDigest(record));
            ResultLine known = formatted.get(id);
            ResultLine line = known == null ? format(ResultCodec.decode(ByteBuffer.wrap(record))) : known;
            kept.put(id, line);
            lines.add(0, line);
        }
        formatted = kept;
        return lines;
    }

    ResultLine format(StreamResult result) {
        TextFormat format = OutputText.format(execution.instances().get(0).provider());
        List<Event> events = result.events().stream()
                .map(event -> new Event(event.type(), event.payload(), event.audience()))
                .toList();
        return new ResultLine(
                result.sequence(),
                inputs.text(result.index(), result.clientId(), result.number(), format),
                OutputText.output(new Given(result.reply(), events, List.of()), format));
    }
}
