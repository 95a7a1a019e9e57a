package io.dsfm.sample.matching.disconnect;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Recipient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * A trader whose heartbeats are expected.
 *
 * @param missed how often its timer has fired since its last heartbeat
 */
record Watch(long timerId, String caller, long clientId, int intervalMillis, int missed) {

    private static final int MISSED_MAX = 4;

    Recipient trader() {
        return new Recipient(caller, clientId);
    }

    boolean isDisconnected() {
        return missed >= MISSED_MAX;
    }

    Watch afterMiss() {
        return new Watch(timerId, caller, clientId, intervalMillis, missed + 1);
    }

    long intervalNanos() {
        return intervalMillis * 1_000_000L;
    }

    long digest() {
        long digest = Digest64.of(caller.getBytes(StandardCharsets.UTF_8));
        for (long field : new long[] {timerId, clientId, intervalMillis, missed}) {
            digest = Digest64.append(digest, field);
        }
        return digest;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(timerId);
        out.writeUTF(caller);
        out.writeLong(clientId);
        out.writeInt(intervalMillis);
        out.writeInt(missed);
    }

    static Watch read(DataInputStream in) throws IOException {
        return new Watch(in.readLong(), in.readUTF(), in.readLong(), in.readInt(), in.readInt());
    }
}
