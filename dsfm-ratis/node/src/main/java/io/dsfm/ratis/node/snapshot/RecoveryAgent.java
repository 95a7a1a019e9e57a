package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.fault.recovery.JobResult;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.Job;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.WaitFor;
import io.dsfm.ratis.core.fault.recovery.RecoveryPlanner;
import io.dsfm.ratis.core.fault.recovery.RecoveryView;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out what the {@link RecoveryPlanner} decides. It reads a view, passes it to the planner, and performs the actions. One that
 * blocks goes to a worker, whose result leads to the next turn.
 *
 * <p>Threading: the recovery thread owns the planner. Any thread may call the public methods.
 *
 * <p>Source: the {@code Ready} loop of etcd-raft.
 */
public final class RecoveryAgent {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryAgent.class);

    private static final long STOP_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 200;

    private record Ended(Job job, JobResult result) {}

    private final Execution execution;
    private final Leadership leadership;
    private final Snapshots snapshots;
    private final SnapshotLoader loader;
    private final Fatal fatal;
    private final RecoveryPlanner planner;
    private final RecoveryViews views;
    private final RecoveryJobs jobs;
    private final Evidence evidence;
    private final RateLimitedWarning warning = new RateLimitedWarning();

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("recovery"));
    private final ThreadFactory workers = Daemons.named("recovery-worker");

    /** The workers that may write to the data directory. */
    private final Set<Thread> writing = ConcurrentHashMap.newKeySet();

    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isTickDue = new AtomicBoolean();

    private volatile boolean isStopped;

    /** See {@link SnapshotLoader#installations}. It is read before each view. */
    private long installations;

    private boolean isRetryDue;

    public RecoveryAgent(
            Leadership leadership,
            PeerNetwork network,
            Snapshots snapshots,
            SnapshotLoader loader,
            ToLongFunction<String> executedIndex,
            Fatal fatal) {
        this.execution = leadership.execution();
        this.leadership = leadership;
        this.snapshots = snapshots;
        this.loader = loader;
        this.fatal = fatal;
        PeerSnapshots peers =
                new PeerSnapshots(network, leadership.log(), leadership.members(), execution.feed(), snapshots.store);
        planner = new RecoveryPlanner(execution.release().stallNanos());
        evidence = new Evidence(execution, snapshots.store, this::startWriting);
        views = new RecoveryViews(leadership, snapshots, loader, peers, evidence, executedIndex);
        jobs = new RecoveryJobs(leadership, network, snapshots, loader, peers);
    }

    /** Restores the stored state, unless the node has it already. The log must be open. */
    public void start() {
        if (loader.tryBeginStart()) {
            post(() -> planner.onStart(System.nanoTime()).forEach(this::perform));
        }
    }

    /** Gives the planner a new view. The node calls it every 200 ms, once its start has restored a state or given up. */
    public void tick() {
        if (!isTickDue.getAndSet(true)) {
            post(this::turn);
        }
    }

    private void onEnded(Job job, JobResult result) {
        ended.add(new Ended(job, result));
        post(this::turn);
    }

    private void post(Runnable task) {
        post(task, 0);
    }

    private void post(Runnable task, long delayMillis) {
        try {
            var unused = thread.schedule(() -> runOrFail(task), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("recovery has stopped");
        }
    }

    private void runOrFail(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            fatal.onFatal("recovery failed: " + e, e);
        }
    }

    /** Gives the planner one event at a time, each with a view that was read after it. */
    private void turn() {
        while (!isStopped) {
            Ended next = ended.peek();
            if (next == null && !isTickDue.getAndSet(false)) {
                return;
            }
            RecoveryView view = tryReadView();
            if (view == null) {
                isTickDue.set(false);
                if (next != null && !isRetryDue) { // no ticks come during the start
                    isRetryDue = true;
                    post(this::retry, RETRY_MILLIS);
                }
                return;
            }
            if (next == null) {
                planner.onTick(view, System.nanoTime()).forEach(this::perform);
            } else {
                ended.remove();
                planner.onEnded(next.job(), next.result(), view, System.nanoTime())
                        .forEach(this::perform);
            }
        }
    }

    private void retry() {
        isRetryDue = false;
        turn();
    }

    private @Nullable RecoveryView tryReadView() {
        try {
            installations = loader.installations();
            return views.read();
        } catch (RuntimeException e) { // the log of a removed member is closed
            warning.log(LOG, Level.WARN, "view", "cannot read the node's state for its recovery, will retry: " + e);
            return null;
        }
    }

    private void perform(RecoveryAction action) {
        LOG.debug("recovery: {}", action);
        if (action instanceof RecoveryAction.TakeSnapshot take) {
            var unused = snapshots
                    .take()
                    .whenComplete((taken, failure) -> onEnded(take, JobResult.DONE)); // it logs a failure
        } else if (action instanceof Job job) {
            start(job);
        } else if (action instanceof RecoveryAction.Rebuild rebuild) {
            execution.instances().get(rebuild.instance()).rebuild(rebuild.met());
        } else if (action instanceof RecoveryAction.ComputeReleasedState compute) {
            snapshots.releasedStates.request(compute.result());
        } else if (action instanceof RecoveryAction.UseReleasedState use) {
            execution.instances().get(use.instance()).onReleasedState();
        } else if (action instanceof RecoveryAction.SaveEvidence) {
            var unused = evidence.keep().thenRun(this::tick);
        } else if (action instanceof RecoveryAction.DiscardCopy) {
            jobs.discardCopy();
        } else if (action instanceof RecoveryAction.DiscardReleasedState) {
            jobs.discardReleasedState();
        } else if (action instanceof RecoveryAction.ForgetRefusals) {
            snapshots.store.forgetRefusals();
        } else if (action instanceof RecoveryAction.HandOver handOver) {
            handOver(handOver.successor());
        } else if (action instanceof RecoveryAction.EndStart end) {
            loader.endStart(end.hasState());
        } else if (action instanceof RecoveryAction.Exit) {
            loader.onNoGoodCopy();
        } else {
            report((WaitFor) action);
        }
    }

    private void start(Job job) {
        long seen = installations;
        if (!(job instanceof RecoveryAction.Restore restore)
                || !restore.source().isAtStart()) {
            startWriting(() -> onEnded(job, jobs.run(job, seen)));
            return;
        }
        // It only reads, so a shutdown does not wait for it.
        workers.newThread(() -> {
                    JobResult result = jobs.run(job, seen);
                    onEnded(job, result);
                    if (restore.source() == RecoveryAction.Restore.Source.LOCAL_AT_START
                            && result.equals(JobResult.DONE)) {
                        loader.verifyUnread();
                    }
                })
                .start();
    }

    private void startWriting(Runnable task) {
        Thread worker = workers.newThread(() -> {
            try {
                task.run();
            } finally {
                writing.remove(Thread.currentThread());
            }
        });
        writing.add(worker);
        worker.start();
    }

    private void handOver(String successor) {
        String text = "this node has no healthy instance, transferring leadership: to=" + successor;
        warning.log(LOG, Level.WARN, "unfit", text);
        var unused = CompletableFuture.completedFuture(successor)
                .thenCompose(node -> leadership.transferDespitePause(node))
                .exceptionally(failure -> {
                    String why = "leadership transfer failed, will try another node: " + failure.getMessage();
                    warning.log(LOG, Level.WARN, "transfer failed", why);
                    return null;
                });
    }

    private void report(WaitFor wait) {
        String text = switch (wait.reason()) {
            case SOURCE -> "waiting for a healthy member to rebuild this node from: ";
            case RETRY -> "cannot rebuild this node, will retry: ";
            case RELEASED_STATE_RETRY -> "cannot rebuild from the last released result, will retry: ";
            case PROGRESS, VERDICT, VERSION, LATER_STATE, BACKOFF -> null;
        };
        if (text != null) {
            warning.log(LOG, Level.WARN, wait.reason().name(), text + wait.detail());
        } else if (wait.reason() == WaitFor.Reason.PROGRESS) {
            Instance instance = execution.mostAdvanced();
            LOG.warn("instance makes no progress outside an input: instance={}", instance, instance.stack());
        }
    }

    /** Cancels the work in progress, and waits a bounded time for whatever writes to the data directory. */
    public void stop() throws InterruptedException {
        isStopped = true;
        jobs.cancel();
        thread.shutdown();
        boolean unused = thread.awaitTermination(STOP_MILLIS, TimeUnit.MILLISECONDS);
        evidence.cancel();
        CompletableFuture<?> computing = snapshots
                .releasedStates
                .stop()
                .exceptionally(failure -> null)
                .completeOnTimeout(null, STOP_MILLIS, TimeUnit.MILLISECONDS);
        for (Thread worker : writing) {
            worker.join(STOP_MILLIS);
        }
        computing.join();
        jobs.discardCopy();
        jobs.discardReleasedState();
    }
}
