package io.dsfm.ratis.api.forward;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A client that many calls share. It is opened by the first call, and replaced once it has lost its session.
 *
 * <p>Threading: thread-safe; only {@link #close} blocks.
 */
final class SharedClient {

    /** Operators filter these lines by the forwarder's logger. */
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    private final Supplier<GroupClient> clients;
    private final Executor closer;
    private final RateLimitedWarning losses = new RateLimitedWarning();
    private @Nullable GroupClient client;
    private boolean isClosed;

    SharedClient(Supplier<GroupClient> clients, Executor closer) {
        this.clients = clients;
        this.closer = closer;
    }

    /** Returns null after {@link #close}. */
    synchronized @Nullable GroupClient get() {
        if (client == null && !isClosed) {
            client = clients.get();
        }
        return client;
    }

    /** A refusal may concern one request or the whole client. Replacing a healthy client would fail other calls. */
    void replaceIfBroken(GroupClient used, Throwable failure) {
        if (failure instanceof SessionLostException) {
            replace(used, failure);
        } else if (isRefusal(failure, RefusedException.Reason.NOT_PERMITTED)
                || isRefusal(failure, RefusedException.Reason.OTHER)) {
            used.ready().whenComplete((ignored, loss) -> {
                if (loss != null && !isRefusal(loss, RefusedException.Reason.DEADLINE)) {
                    replace(used, loss);
                }
            });
        }
    }

    private static boolean isRefusal(Throwable failure, RefusedException.Reason reason) {
        return failure instanceof RefusedException refused && refused.reason() == reason;
    }

    private void replace(GroupClient lost, Throwable why) {
        synchronized (this) {
            if (!lost.equals(client)) {
                return;
            }
            client = null;
        }
        losses.log(
                LOG,
                Level.WARN,
                "session",
                "the API port lost its session, and opens a new one for the next call: " + why.getMessage());
        closer.execute(lost::close);
    }

    void close() {
        GroupClient last;
        synchronized (this) {
            isClosed = true;
            last = client;
            client = null;
        }
        if (last != null) {
            last.close();
        }
    }
}
