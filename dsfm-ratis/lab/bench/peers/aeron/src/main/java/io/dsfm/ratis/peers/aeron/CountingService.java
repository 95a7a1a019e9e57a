package io.dsfm.ratis.peers.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.dsfm.ratis.peers.CountingStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Applies requests. Each request and its reply start with a correlation id chosen by the client. */
final class CountingService implements ClusteredService {

    private final CountingStateMachine machine;
    private final ByteBuffer request = ByteBuffer.allocate(CountingStateMachine.REQUEST_LENGTH);
    private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES + CountingStateMachine.OUTPUT_LENGTH]);
    private @Nullable Cluster cluster;

    CountingService(CountingStateMachine machine) {
        this.machine = machine;
    }

    @Override
    public void onStart(Cluster cluster, @Nullable Image snapshot) {
        this.cluster = cluster;
        if (snapshot != null) {
            try {
                machine.restoreSnapshot(new DataInputStream(new SnapshotStreams.In(snapshot, cluster.idleStrategy())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        buffer.getBytes(offset + Long.BYTES, request.clear(), 0, CountingStateMachine.REQUEST_LENGTH);
        byte[] output = machine.apply(request);
        answer.putLong(0, buffer.getLong(offset));
        answer.putBytes(Long.BYTES, output);
        long result = session.offer(answer, 0, answer.capacity());
        while (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION) {
            cluster.idleStrategy().idle();
            result = session.offer(answer, 0, answer.capacity());
        }
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason closeReason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshotPublication) {
        try {
            machine.writeSnapshot(
                    new DataOutputStream(new SnapshotStreams.Out(snapshotPublication, cluster.idleStrategy())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onRoleChange(Cluster.Role newRole) {}

    @Override
    public void onTerminate(Cluster cluster) {}
}
