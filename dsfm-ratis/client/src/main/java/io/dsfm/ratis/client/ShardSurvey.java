package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.Calls.Description;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks all shards for their descriptions, in rounds. It learns the routes from them, and releases the shards' clients once
 * it knows that they belong to one deployment.
 *
 * <p>A round ends when every shard has answered, or a second after the first description. It does not wait for a shard that
 * has missed an earlier round, so a dead shard causes that delay only once.
 *
 * <p>No client is released until two shards agree or the first round ends. Otherwise an address of another deployment would
 * get calls if it answered first.
 *
 * <p>Threading: the clients' event loop, except for {@link #routes}.
 */
final class ShardSurvey implements ShardLink.Listener {

    private static final long GRACE_MILLIS = 1_000;

    private final EventLoop eventLoop;
    private final Runnable onChange;
    private volatile ShardRoutes routes;

    /** The shards that the current round waits for; empty between rounds. */
    private final Set<ShardLink> awaited = new HashSet<>();

    private long startedRounds;
    private boolean isRoundDescribed;
    private @Nullable RefusedException failure;

    /** The shards that have the same {@link #groupIds}, in the order of their answers. */
    private final Set<ShardLink> agreeing = new LinkedHashSet<>();

    private List<String> groupIds = List.of();
    private boolean isTrusted;
    private List<ShardLink> links = List.of();

    /** Creates a survey; {@code onChange} runs when there are new routes, or a round has ended. */
    ShardSurvey(int shards, EventLoop eventLoop, Runnable onChange) {
        this.eventLoop = eventLoop;
        this.onChange = onChange;
        routes = new ShardRoutes(shards);
    }

    void start(List<ShardLink> all) {
        links = all;
        startRound();
    }

    ShardRoutes routes() {
        return routes;
    }

    long startedRounds() {
        return startedRounds;
    }

    long endedRounds() {
        return awaited.isEmpty() ? startedRounds : startedRounds - 1;
    }

    /** Why a shard could not be asked; null if any has described itself in the latest round. */
    @Nullable
    RefusedException failure() {
        return isRoundDescribed ? null : failure;
    }

    /** Starts a round, unless one is in progress. */
    void startRound() {
        if (!awaited.isEmpty()) {
            return;
        }
        startedRounds++;
        isRoundDescribed = false;
        links.stream().filter(link -> !link.isAsking()).forEach(awaited::add);
        if (awaited.isEmpty()) {
            awaited.addAll(links);
        }
        links.forEach(ShardLink::describe);
    }

    @Override
    public void onDescribed(ShardLink link, Description description) {
        if (agreeing.isEmpty()) {
            groupIds = description.getGroupIdsList();
        }
        if (!description.getGroupIdsList().equals(groupIds)) {
            onOtherDeployment(link);
            return;
        }
        agreeing.add(link);
        routes = routes.with(description);
        if (isTrusted) {
            link.release();
        } else if (agreeing.size() > 1) {
            trust();
        }
        if (!isRoundDescribed) {
            isRoundDescribed = true;
            long round = startedRounds;
            var unused = eventLoop.schedule(() -> onGraceOver(round), GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
        onAnswered(link);
    }

    /** If nothing tells which of the two deployments is meant, neither gets a call. */
    private void onOtherDeployment(ShardLink link) {
        String why = ShardDescriptions.otherDeployment(
                link.name(), agreeing.iterator().next().name());
        (isTrusted ? List.of(link) : links).forEach(wrong -> wrong.abandon(why));
        onFailed(link, new RefusedException(mismatchReason(), why));
    }

    @Override
    public RefusedException.Reason mismatchReason() {
        return RefusedException.Reason.INVALID;
    }

    @Override
    public void onFailed(ShardLink link, RefusedException why) {
        failure = why;
        onAnswered(link);
    }

    private void onAnswered(ShardLink link) {
        if (awaited.remove(link) && awaited.isEmpty()) {
            endRound();
        } else {
            onChange.run();
        }
    }

    private void onGraceOver(long round) {
        if (round == startedRounds) {
            endRound();
        }
    }

    private void endRound() {
        awaited.clear();
        if (!isTrusted && !agreeing.isEmpty()) {
            trust();
        }
        onChange.run();
    }

    private void trust() {
        isTrusted = true;
        agreeing.forEach(ShardLink::release);
    }
}
