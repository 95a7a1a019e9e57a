package io.dsfm.export;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Polls the brief status of every node, which needs no permission.
 *
 * <p>Threading: thread-safe. Each address has a thread, so that a silent node does not delay the others' answers.
 */
final class StatusPoller implements AutoCloseable {

    private static final long INTERVAL_MILLIS = 500;
    /** Bounds the load that {@link #refresh} puts on the nodes. */
    private static final long SHORTEST_INTERVAL_MILLIS = 50;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int ADDRESSES_MAX = 64;

    private final List<HostPort> seeds;
    private final NodeConnector connector;
    private final Map<HostPort, Thread> threads = new HashMap<>();
    private final Map<HostPort, Answer> answers = new HashMap<>();
    /** The number of calls to {@link #refresh}. */
    private long refreshes;

    /** The seeds that have refused the token. */
    private final Set<HostPort> refusing = new HashSet<>();

    private boolean hasAnswer;
    private String lastFailure = "no answer yet";
    private boolean isClosed;

    private record Answer(NodeView view, long askedNanos) {}

    StatusPoller(StreamOptions options) {
        seeds = options.addresses();
        // Any group name is accepted here, so that a group that was restored under a new name is noticed.
        connector = new NodeConnector(seeds, "", options.tls(), options.token());
    }

    synchronized void start() {
        seeds.forEach(this::watch);
    }

    synchronized GroupView view() {
        long oldestNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(GroupView.FRESH_MILLIS);
        return new GroupView(answers.values().stream()
                .filter(answer -> answer.askedNanos() - oldestNanos > 0)
                .map(Answer::view)
                .toList());
    }

    synchronized void refresh() {
        refreshes++;
        notifyAll();
    }

    synchronized String lastFailure() {
        return lastFailure;
    }

    /** Whether every seed has refused the token, and no node has ever accepted it. */
    synchronized boolean isTokenRefused() {
        return !hasAnswer && refusing.containsAll(seeds);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        threads.values().forEach(Thread::interrupt);
    }

    private void watch(HostPort address) {
        if (!isClosed && threads.size() < ADDRESSES_MAX && !threads.containsKey(address)) {
            Thread thread = new Thread(() -> poll(address), "dsfm-export-status");
            thread.setDaemon(true);
            threads.put(address, thread);
            thread.start();
        }
    }

    private void poll(HostPort address) {
        try {
            while (true) {
                try (NodeClient client = connector.connect(address, TIMEOUT)) {
                    while (true) {
                        long askedNanos = System.nanoTime();
                        onAnswer(address, client.glance().get(), askedNanos);
                        awaitTurn();
                    }
                } catch (GroupClientException e) {
                    onFailure(address, e);
                } catch (ExecutionException e) {
                    onFailure(address, e.getCause());
                }
                Thread.sleep(INTERVAL_MILLIS);
            }
        } catch (InterruptedException e) {
            // the poller is closed, or the member was removed
        }
    }

    private void awaitTurn() throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        long seen;
        synchronized (this) {
            seen = refreshes;
        }
        Thread.sleep(SHORTEST_INTERVAL_MILLIS);
        synchronized (this) {
            while (refreshes == seen && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        }
    }

    private synchronized void onAnswer(HostPort address, Status status, long askedNanos) {
        hasAnswer = true;
        answers.put(address, new Answer(NodeView.of(status), askedNanos));
        if (!status.getLeaderReady()
                && answers.values().stream().anyMatch(answer -> answer.view().leads())) {
            return; // the leader's list of members is newer
        }
        Set<HostPort> wanted = new HashSet<>(seeds);
        for (MemberStatus member : status.getMembersList()) {
            try {
                wanted.add(HostPort.parse(member.getClientAddress()));
            } catch (IllegalArgumentException e) {
                // skip a malformed address
            }
        }
        wanted.forEach(this::watch);
        for (HostPort known : new ArrayList<>(threads.keySet())) {
            if (status.getLeaderReady() && !wanted.contains(known)) {
                threads.remove(known).interrupt();
                answers.remove(known);
            }
        }
    }

    private synchronized void onFailure(HostPort address, Throwable failure) {
        answers.remove(address);
        lastFailure = String.valueOf(failure.getMessage());
        if (failure instanceof RefusedException refused && refused.reason() == RefusedException.Reason.NOT_PERMITTED) {
            refusing.add(address);
        }
    }
}
