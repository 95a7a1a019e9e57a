package io.dsfm.sample.matching.disconnect;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Wraps an engine, and cancels the orders of a trader whose heartbeats have stopped.
 *
 * <p>It counts missed intervals instead of setting one deadline. After an outage every deadline would have passed, and all
 * traders would lose their orders before they could reconnect. An outage of any length counts as only one interval.
 */
final class CancelOnDisconnect implements StateMachine {

    private static final int WATCHES_MAX = 10_000;

    private final StateMachine engine;
    private final TreeMap<Long, Watch> byTimer = new TreeMap<>();
    private final Map<Recipient, Watch> byTrader = new HashMap<>();
    private int version = MatchingApplication.SPECIFICATION_VERSION;
    /** The sum of the watches' digests, which one input changes in constant time. */
    private long watchesDigest;

    CancelOnDisconnect(StateMachine engine) {
        this.engine = engine;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        Heartbeat heartbeat = Heartbeat.decode(input);
        if (heartbeat == null) {
            engine.execute(context, input, outputs);
        } else {
            outputs.reply(
                    onHeartbeat(context, heartbeat.intervalMillis(), outputs).encode());
        }
    }

    private Heartbeat.Status onHeartbeat(InputContext context, int intervalMillis, Outputs outputs) {
        Watch known = byTrader.get(Recipient.senderOf(context));
        if (known == null ? byTimer.size() >= WATCHES_MAX : known.isDisconnected()) {
            return Heartbeat.Status.REJECTED;
        }
        if (intervalMillis == 0) {
            if (known != null) {
                remove(known);
                outputs.cancelTimer(known.timerId());
            }
            return Heartbeat.Status.STOPPED;
        }
        // The engine's own timer ids are not below Integer.MIN_VALUE.
        long timerId = known == null ? Integer.MIN_VALUE - context.sequence() : known.timerId();
        Watch watch = new Watch(timerId, context.caller(), context.clientId(), intervalMillis, 0);
        put(watch);
        outputs.scheduleTimer(timerId, context.timestampNanos() + watch.intervalNanos());
        return known == null ? Heartbeat.Status.STARTED : Heartbeat.Status.RENEWED;
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        Watch known = byTimer.get(timerId);
        if (known == null) {
            engine.onTimer(context, timerId, outputs);
            return;
        }
        Watch watch = known.afterMiss();
        put(watch);
        if (!watch.isDisconnected()) {
            outputs.scheduleTimer(timerId, context.timestampNanos() + watch.intervalNanos());
            return;
        }
        boolean hasMoreOrders = TimerCancel.execute(engine, watch, context, version, outputs);
        if (hasMoreOrders) {
            outputs.scheduleTimer(timerId, context.timestampNanos());
        } else {
            remove(watch);
        }
    }

    private void put(Watch watch) {
        Watch replaced = byTimer.put(watch.timerId(), watch);
        watchesDigest += watch.digest() - (replaced == null ? 0 : replaced.digest());
        byTrader.put(watch.trader(), watch);
    }

    private void remove(Watch watch) {
        byTimer.remove(watch.timerId());
        watchesDigest -= watch.digest();
        byTrader.remove(watch.trader());
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return engine.query(query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return engine.query(caller, query);
    }

    @Override
    public void onActiveVersion(int activeVersion) {
        version = activeVersion;
        engine.onActiveVersion(activeVersion);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(byTimer.size());
        for (Watch watch : byTimer.values()) {
            watch.write(data);
        }
        engine.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        byTimer.clear();
        byTrader.clear();
        watchesDigest = 0;
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            put(Watch.read(data));
        }
        engine.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        long digest = engine.digest();
        if (version >= Venue.OPERATORS_VERSION) {
            return Digest64.append(digest, watchesDigest);
        }
        // Version 3 chains the watches, so its digest takes time for each.
        for (Watch watch : byTimer.values()) {
            digest = Digest64.append(digest, watch.digest());
        }
        return digest;
    }
}
