package io.dsfm.ratis.bench.driver;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.Submission;
import io.dsfm.ratis.config.NodeConfig;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Submits inputs to a DSFM group, and returns each result at the group's release level. At {@code local}, that is the
 * provisional result, so the driver also reports those that the group does not confirm.
 *
 * <p>Threading: one thread at a time submits, and blocks while the client's window is full. Futures and the listener
 * run on any thread.
 */
public final class DsfmDriver {

    /** Why a provisional result was not confirmed. */
    public enum Unconfirmed {
        /** The input settled with a different result. */
        REVOKED,
        /** The request failed before it settled. */
        FAILED
    }

    private final GroupClient client;
    private final boolean isProvisional;
    private final Consumer<Unconfirmed> listener;

    /** The caller keeps ownership of the client, and closes it. */
    public DsfmDriver(GroupClient client, NodeConfig.Release level, Consumer<Unconfirmed> listener) {
        this.client = client;
        this.isProvisional = level == NodeConfig.Release.LOCAL;
        this.listener = listener;
    }

    public CompletableFuture<Result> submit(byte[] input) {
        if (!isProvisional) {
            return client.submit(input);
        }
        Submission submission = client.submit(input, Release.LOCAL);
        submission.settled().whenComplete((settled, failure) -> {
            if (failure != null) {
                listener.accept(Unconfirmed.FAILED);
            } else if (!settled.isSameAs(submission.released().getNow(settled))) {
                listener.accept(Unconfirmed.REVOKED);
            }
        });
        return submission.released();
    }
}
