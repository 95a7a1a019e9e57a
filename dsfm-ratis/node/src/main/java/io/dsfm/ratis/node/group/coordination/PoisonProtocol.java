package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.query.QueryBans;
import io.dsfm.ratis.node.query.QueryBans.Ban;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Tells the other nodes which calls they must not execute: skipped inputs, and queries that this node has banned.
 * The notice is sent on each new link and each change, and repeated in case it was lost. It is a request, because an
 * older node rejects an unknown request without closing the link.
 *
 * <p>Threading: {@link #onJoined} on the tick thread, the rest on any thread.
 */
public final class PoisonProtocol {

    private static final int REPEAT_TICKS = 250;

    private final PeerNetwork network;
    private final SkipStore skips;
    private final QueryBans bans;
    private final BooleanSupplier hasJoined;
    /** A query that is too long for an observer delays no other node. */
    private final BooleanSupplier isObserver;
    /** The skips of each connected node. Until this node has joined, they may belong to another group. */
    private final Map<String, Skips> heard = new ConcurrentHashMap<>();

    private volatile List<Ban> ownBans = List.of();
    private Skips sentSkips = Skips.NONE;
    private long ticks;

    public PoisonProtocol(
            PeerNetwork network,
            Execution execution,
            SkipStore skips,
            BooleanSupplier hasJoined,
            BooleanSupplier isObserver) {
        this.isObserver = isObserver;
        this.hasJoined = hasJoined;
        this.network = network;
        this.skips = skips;
        this.bans = execution.queries().bans();
    }

    public synchronized void tick(List<String> others) {
        List<Ban> nowBans = bans.renewOwn();
        Skips nowSkips = skips.stored();
        boolean isChanged = !nowBans.equals(ownBans) || !nowSkips.equals(sentSkips);
        ownBans = nowBans;
        sentSkips = nowSkips;
        if (isChanged || ++ticks % REPEAT_TICKS == 0) {
            others.forEach(this::send);
        }
    }

    public void send(String node) {
        List<Ban> own = isObserver.getAsBoolean() ? List.of() : ownBans;
        List<Skips.Skip> stored = skips.stored().all();
        if (own.isEmpty() && stored.isEmpty()) {
            return;
        }
        var poison = Peer.Poison.newBuilder();
        own.forEach(ban -> poison.addBansBuilder().setQueryDigest(ban.query()).setTypeDigest(ban.type()));
        stored.forEach(skip -> poison.addSkips(PeerCodec.encode(skip)));
        CompletableFuture<?> unused =
                PeerRequests.ask(network, node, Peer.Request.newBuilder().setPoison(poison));
    }

    /** Completes once the skips are stored. */
    public CompletableFuture<?> onRequest(String from, Peer.Poison poison) {
        poison.getBansList().forEach(ban -> bans.renew(new Ban(ban.getQueryDigest(), ban.getTypeDigest())));
        Skips theirs =
                new Skips(poison.getSkipsList().stream().map(PeerCodec::decode).toList());
        heard.put(from, theirs);
        return skips.adopt(hasJoined.getAsBoolean() ? theirs : Skips.NONE);
    }

    public void onLinkDown(String node) {
        heard.remove(node);
    }

    /** Stores the group's skips before the first entry arrives. After a failure, the next notice makes up for it. */
    public void onJoined() {
        heard.values()
                .forEach(theirs ->
                        skips.adopt(theirs).exceptionally(failure -> null).join());
    }
}
