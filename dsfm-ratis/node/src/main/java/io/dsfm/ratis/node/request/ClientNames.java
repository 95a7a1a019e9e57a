package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.CallerMark;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.request.input.ExecutionView;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.tls.Caller;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the certified clients of the client port have names. A leader whose configuration says so decides for the
 * group, and logs a {@link CallerMark}. With {@code callers: auto}, it follows the log's mark, so clients keep their identities
 * through failovers, new members and restores. Without a mark, they stay anonymous only if the group has come directly from
 * version 1.1 or earlier.
 *
 * <p>Threading: any thread.
 */
public final class ClientNames {

    /** Why a request is refused while {@link #isPending}. */
    public static final String PENDING = "the new leader has not executed its log yet";

    private static final Logger LOG = LoggerFactory.getLogger(ClientNames.class);

    private final CallerPolicy policy;
    private final RaftStatus log;
    private final ExecutionView execution;
    private final BooleanSupplier wereAnonymous;
    private final BooleanSupplier mayImplyCallers;
    private final AtomicReference<Decided> decided = new AtomicReference<>(new Decided(-1, CallerMark.NONE));

    /** Only the leader changes the mark, so it holds for the whole term. */
    private record Decided(long term, CallerMark mark) {}

    /**
     * Creates the rule of one node.
     *
     * @param wereAnonymous whether this node knows that the group has come from version 1.1 or earlier
     * @param mayImplyCallers whether no member was last seen with such a version
     */
    public ClientNames(
            CallerPolicy policy,
            RaftStatus log,
            ExecutionView execution,
            BooleanSupplier wereAnonymous,
            BooleanSupplier mayImplyCallers) {
        this.policy = policy;
        this.log = log;
        this.execution = execution;
        this.wereAnonymous = wereAnonymous;
        this.mayImplyCallers = mayImplyCallers;
    }

    /** Returns the group's mark; null on a leader that has yet to execute its log, which may have a newer one. */
    public @Nullable CallerMark mark() {
        if (!policy.groups().seesCertificates()) {
            return CallerMark.NONE;
        }
        if (!policy.isImplied()) {
            return policy.isOn() ? CallerMark.NAMED : CallerMark.ANONYMOUS;
        }
        Decided last = decided.get();
        long term = log.term();
        if (last.term() == term) {
            return last.mark();
        }
        return log.isLeader() ? tryDecide(last, term) : markAt(execution.progress());
    }

    private @Nullable CallerMark tryDecide(Decided last, long term) {
        Progress caughtUp = execution.executedAll();
        if (caughtUp == null || log.term() != term) {
            return null;
        }
        CallerMark mark = markAt(caughtUp);
        if (!decided.compareAndSet(last, new Decided(term, mark))) {
            return mark(); // another thread was faster
        }
        if (mark == CallerMark.ANONYMOUS && last.mark() != mark) {
            LOG.info("clients of the client port stay anonymous despite their certificates, as in version 1.1;"
                    + " 'callers: on' names them");
        }
        return mark;
    }

    private CallerMark markAt(Progress reached) {
        CallerMark logged = CallerMark.of(reached.settings());
        if (logged != CallerMark.NONE) {
            return logged;
        }
        if (reached.outputBytes() > 0) { // only version 1.2 logs that without a mark
            return CallerMark.NAMED;
        }
        // Up to version 1.1, only permissions give a certified client's id an owner. This also shows in a backup.
        boolean showsNames = reached.hasOwners() && !policy.hasPermissions();
        boolean isFromEarlierVersion = wereAnonymous.getAsBoolean() && !showsNames;
        return isFromEarlierVersion || !mayImplyCallers.getAsBoolean() ? CallerMark.ANONYMOUS : CallerMark.NAMED;
    }

    /** Whether a leader must refuse the client's requests for now, because it cannot tell whose they are. */
    public boolean isPending(Caller client) {
        return !client.identity().isEmpty() && mark() == null;
    }

    /** Returns the caller of a client's own requests. Another shard's node keeps its name, since it forwards an API port's calls. */
    public String identityOf(Caller client) {
        return areAnonymous() && !policy.groups().isShard(client) ? "" : client.identity();
    }

    /** Returns the name that the client's ids belong to; empty if it may use any. */
    String sessionOwnerOf(Caller client) {
        return areAnonymous() ? client.name() : client.sessionOwner();
    }

    private boolean areAnonymous() {
        CallerMark mark = mark();
        return (mark == null ? markAt(execution.progress()) : mark) == CallerMark.ANONYMOUS;
    }
}
