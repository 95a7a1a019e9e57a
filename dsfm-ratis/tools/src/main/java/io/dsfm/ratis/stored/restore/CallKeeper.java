package io.dsfm.ratis.stored.restore;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.proto.RestoredCall;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.wire.Envelopes;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link RestoredCalls} of a replay. It creates no file for a log without calls.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link #finish} reports a failed write, so that the replay does not blame the state machine.
 */
final class CallKeeper implements EntryListener, Closeable {
    private static final Set<String> INPUTS = Set.of("$Call", "$Reply");

    private final Path file;
    private Iterator<ReplayedInput> requests = Collections.emptyIterator();
    private @Nullable DataOutputStream out;
    private @Nullable IOException failure;

    CallKeeper(Path dataDirectory) {
        file = new RestoredCalls(dataDirectory).file();
    }

    @Override
    public void beforeEntry(InputBatch entry) {
        requests = ReplayedInput.requests(entry);
    }

    @Override
    public void onOutcome(Outcome outcome) {
        byte[] input = ReplayedInput.of(outcome, requests).bytes();
        boolean isCall = input != null && INPUTS.contains(Envelopes.name(ByteBuffer.wrap(input)));
        if (isCall && outcome.isNewResult() && failure == null) {
            write(RestoredCall.newBuilder()
                    .setInput(ByteString.copyFrom(input))
                    .setResult(ByteString.copyFrom(OutcomeCodec.encode(outcome)))
                    .build());
        }
    }

    private void write(RestoredCall call) {
        try {
            if (out == null) {
                out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
            }
            RestoredCalls.write(out, call);
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Fsyncs the file. */
    void finish() throws IOException {
        if (failure != null) {
            throw failure;
        }
        if (out != null) {
            out.flush();
            DurableFile.force(file);
        }
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
        }
    }
}
