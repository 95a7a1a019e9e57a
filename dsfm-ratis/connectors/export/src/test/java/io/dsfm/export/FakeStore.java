package io.dsfm.export;

import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.stream.StreamResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transactional store of sequences. */
final class FakeStore {

    final List<Long> sequences = new ArrayList<>();
    Checkpoint checkpoint = Checkpoint.NONE;
    int epoch;
    boolean isDown;

    /** One exporter's connection. */
    final class Link implements Sink {

        /** The next write commits, but reports a failure. */
        boolean losesAnswer;

        boolean isRefused;
        /** What every write fails with, although reads work. */
        @Nullable
        SinkException writeFailure;

        Runnable onWrite = () -> {};
        int lastBatch;
        private int own = -1;

        @Override
        public Checkpoint read() throws SinkException {
            if (isDown || isRefused) {
                throw new SinkException(isRefused ? Kind.PERMANENT : Kind.TRANSIENT, "unavailable");
            }
            return checkpoint;
        }

        @Override
        public Checkpoint fence() throws SinkException {
            Checkpoint last = read();
            own = ++epoch;
            return last;
        }

        @Override
        public void write(List<StreamResult> results, Checkpoint next) throws SinkException {
            read();
            if (writeFailure != null) {
                throw writeFailure;
            }
            if (own != epoch) {
                throw new SinkException(Kind.FENCED, "fenced");
            }
            lastBatch = results.size();
            onWrite.run();
            results.forEach(result -> sequences.add(result.sequence()));
            checkpoint = next;
            if (losesAnswer) {
                losesAnswer = false;
                throw new SinkException(Kind.TRANSIENT, "connection reset");
            }
        }

        @Override
        public void disconnect() {
            own = -1;
        }
    }
}
