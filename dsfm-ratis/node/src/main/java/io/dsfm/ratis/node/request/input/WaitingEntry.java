package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.SubmitReader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The clients' inputs that will share a log entry, already in the entry's format. Reused for many entries.
 *
 * <p>Threading: guarded by the {@link InputQueue}; after {@link InputQueue#poll}, the input path's duty cycle.
 */
final class WaitingEntry {

    /** When its first input arrived. */
    long queuedNanos;

    private final int bytesMax;
    private ByteBuffer encoded = ByteBuffer.allocate(0);
    private Senders senders = new Senders();
    private int inputs;
    private int calls;
    private int payloadBytes;
    private boolean hasKey;
    private boolean isUrgent;
    /** Where the text of each key starts in {@link #encoded}. */
    private int[] keyTextStarts = new int[8];

    private int keyTexts;

    /** Creates an entry whose buffer grows beyond {@code bytesMax} only for an input that needs it. */
    WaitingEntry(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(
            SubmitReader request,
            Owner sender,
            @Nullable RequestKey key,
            String keyText,
            String caller,
            OutcomeSink sink) {
        int length = request.inputBytes();
        ReleaseLevel level = InputPath.level(request);
        makeRoom(InputBatchCodec.submitBytes(sender, key, keyText, caller, length));
        InputBatchCodec.writeCaller(encoded, caller);
        if (!keyText.isEmpty()) {
            addKeyText(keyText);
        }
        InputBatchCodec.writeSender(encoded, sender, key);
        InputBatchCodec.writeSubmit(
                encoded,
                request.clientId(),
                request.sessionId(),
                request.requestNumber(),
                request.acknowledgedThrough(),
                request.skip(),
                level,
                length);
        request.copyInput(encoded.array(), encoded.position());
        encoded.position(encoded.position() + length);
        senders.add(sink);
        inputs++;
        calls += request.isNewCall() ? 1 : 0;
        payloadBytes += length;
        hasKey |= key != null;
        isUrgent |= level != ReleaseLevel.LOCAL;
    }

    private void addKeyText(String keyText) {
        if (keyTexts == keyTextStarts.length) {
            keyTextStarts = Arrays.copyOf(keyTextStarts, 2 * keyTexts);
        }
        keyTextStarts[keyTexts++] = encoded.position();
        InputBatchCodec.writeKeyText(encoded, keyText);
    }

    /** Leaves only the hash of each key, for a log that does not record the text. */
    void dropKeyTexts() {
        if (keyTexts == 0) {
            return;
        }
        byte[] bytes = encoded.array();
        int keptEnd = keyTextStarts[0];
        for (int i = 0; i < keyTexts; i++) {
            int from = InputBatchCodec.keyTextEnd(bytes, keyTextStarts[i]);
            int to = i + 1 < keyTexts ? keyTextStarts[i + 1] : encoded.position();
            System.arraycopy(bytes, from, bytes, keptEnd, to - from);
            keptEnd += to - from;
        }
        encoded.position(keptEnd);
        keyTexts = 0;
    }

    void add(Input input, @Nullable OutcomeSink sink) {
        makeRoom(InputBatchCodec.sizeBytes(input));
        InputBatchCodec.write(encoded, input);
        senders.add(sink);
        inputs++;
        isUrgent |= input instanceof Input.OpenSession;
    }

    private void makeRoom(int bytes) {
        if (encoded.remaining() < bytes) {
            int capacity = Math.max(encoded.position() + bytes, Math.min(2 * encoded.capacity(), bytesMax));
            encoded = ByteBuffer.allocate(capacity).put(encoded.flip());
        }
    }

    void copyTo(ByteBuffer entry) {
        entry.put(encoded.array(), 0, encoded.position());
    }

    /** Returns the senders of the inputs. They stay valid after {@link #clear}. */
    Senders senders() {
        return senders;
    }

    int inputs() {
        return inputs;
    }

    /** The inputs that are {@linkplain SubmitReader#isNewCall new calls}. */
    int calls() {
        return calls;
    }

    int sizeBytes() {
        return encoded.position();
    }

    int payloadBytes() {
        return payloadBytes;
    }

    int capacityBytes() {
        return encoded.capacity();
    }

    boolean hasKey() {
        return hasKey;
    }

    /** Whether a result waits for replication even if the group's release level is {@code local}. */
    boolean isUrgent() {
        return isUrgent;
    }

    void clear() {
        encoded.clear();
        senders = new Senders();
        inputs = 0;
        calls = 0;
        payloadBytes = 0;
        hasKey = false;
        keyTexts = 0;
        isUrgent = false;
    }
}
