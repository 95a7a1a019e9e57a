package io.dsfm.ratis.peers.aeron;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.CountingStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A client with an embedded media driver. A dedicated thread owns the cluster session. */
final class AeronClient implements ClusterClient, EgressListener {

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NO_DEADLINE = Long.MIN_VALUE;

    private record Request(byte[] body, CompletableFuture<byte[]> answer, long deadlineNanos) {}

    private final Cluster cluster;
    private final MediaDriver driver;
    private final Thread thread = new Thread(this::run, "cluster session");
    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    private final Long2ObjectHashMap<CompletableFuture<byte[]>> sent = new Long2ObjectHashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES + CountingStateMachine.REQUEST_LENGTH]);
    private long requests;
    private @Nullable AeronCluster session;
    private volatile int leader = -1;
    private volatile boolean closed;

    AeronClient(Cluster cluster) {
        this.cluster = cluster;
        driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(cluster.sharedMemory().resolve("client").toString())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(AeronSystem.idleStrategy(cluster).get()));
        thread.start();
    }

    private void run() {
        IdleStrategy idle = AeronSystem.idleStrategy(cluster).get();
        long lastKeepAlive = System.nanoTime();
        while (!closed) {
            if (session == null || session.isClosed()) {
                failSent();
                connect();
                continue;
            }
            int work = send() + session.pollEgress();
            if (System.nanoTime() - lastKeepAlive > KEEP_ALIVE_NANOS) {
                lastKeepAlive = System.nanoTime();
                session.sendKeepAlive();
            }
            idle.idle(work);
        }
        CloseHelper.quietClose(session);
    }

    private void connect() {
        try {
            session = AeronCluster.connect(new AeronCluster.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .ingressChannel("aeron:udp?term-length=64k")
                    .ingressEndpoints(AeronSystem.ingressEndpoints(cluster))
                    .egressChannel("aeron:udp?endpoint=" + cluster.clientHost() + ":0")
                    .egressListener(this));
            leader = session.leaderMemberId();
        } catch (AeronException e) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // There is no leader yet.
        }
    }

    private int send() {
        int count = 0;
        for (Request request = waiting.peek(); request != null; request = waiting.peek()) {
            if (request.deadlineNanos() != NO_DEADLINE && System.nanoTime() - request.deadlineNanos() > 0) {
                waiting.remove().answer().completeExceptionally(new IOException("the deadline has passed"));
                continue;
            }
            message.putLong(0, requests);
            message.putBytes(Long.BYTES, request.body());
            if (session.offer(message, 0, message.capacity()) < 0) {
                break;
            }
            sent.put(requests++, request.answer());
            waiting.remove();
            count++;
        }
        return count;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] body) {
        return queue(new Request(body, new CompletableFuture<>(), NO_DEADLINE));
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] body, Duration deadline) {
        return queue(new Request(body, new CompletableFuture<>(), System.nanoTime() + deadline.toNanos()));
    }

    private CompletableFuture<byte[]> queue(Request request) {
        waiting.add(request);
        LockSupport.unpark(thread);
        return request.answer();
    }

    @Override
    public void onMessage(long sessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        CompletableFuture<byte[]> answer = sent.remove(buffer.getLong(offset));
        if (answer != null) {
            byte[] output = new byte[length - Long.BYTES];
            buffer.getBytes(offset + Long.BYTES, output);
            answer.complete(output);
        }
    }

    /** Requests sent to the old leader get no reply, and may or may not be in the new leader's log. */
    @Override
    public void onNewLeader(long sessionId, long leadershipTermId, int leaderMemberId, String ingressEndpoints) {
        leader = leaderMemberId;
        failSent();
    }

    private void failSent() {
        List<CompletableFuture<byte[]>> unanswered = new ArrayList<>(sent.values());
        sent.clear();
        unanswered.forEach(answer -> answer.completeExceptionally(new IOException("the leader changed")));
    }

    @Override
    public int leader() {
        return leader;
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        LockSupport.unpark(thread);
        thread.join(TimeUnit.SECONDS.toMillis(10));
        driver.close();
    }
}
