package io.dsfm.ratis.node.group.coordination;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.core.Skips;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.QueryBans;
import io.dsfm.ratis.node.release.QueryBans.Ban;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import java.nio.ByteBuffer;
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

    private static final byte KIND = 4;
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
        this.bans = execution.release().queryBans();
    }

    public static boolean isRequest(byte[] body) {
        return body.length > 0 && body[0] == KIND;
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

    /** The layout is the kind, the number of bans, two digests per ban, and the skips as text. */
    public void send(String node) {
        List<Ban> own = isObserver.getAsBoolean() ? List.of() : ownBans;
        byte[] text = skips.stored().toString().getBytes(US_ASCII);
        if (own.isEmpty() && text.length == 0) {
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(1 + Integer.BYTES + own.size() * 2 * Long.BYTES + text.length);
        out.put(KIND).putInt(own.size());
        own.forEach(ban -> out.putLong(ban.query()).putLong(ban.type()));
        CompletableFuture<?> unused =
                network.ask(node, PeerMessage.PROGRESS, out.put(text).array());
    }

    public CompletableFuture<byte[]> onRequest(String from, byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body, 1, body.length - 1);
        for (int left = in.getInt(); left > 0; left--) {
            bans.renew(new Ban(in.getLong(), in.getLong()));
        }
        Skips theirs = Skips.parse(US_ASCII.decode(in).toString());
        heard.put(from, theirs);
        return skips.adopt(hasJoined.getAsBoolean() ? theirs : Skips.NONE).thenApply(done -> new byte[0]);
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
