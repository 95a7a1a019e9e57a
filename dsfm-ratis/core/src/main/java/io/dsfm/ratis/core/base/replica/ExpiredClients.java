package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The owners and last request numbers of the client ids whose sessions have expired. Part of the replicated state.
 *
 * <p>At its limit, the table forgets the highest id, and not the oldest. Random ids therefore never displace the small
 * ones that people choose, and one number says which ids may have been forgotten. An owner of more than half of the table
 * loses its own highest id instead, so that one caller cannot displace the ids of the others.
 *
 * <p>Threading: the replica's thread.
 */
final class ExpiredClients {

    /** Decides what is forgotten, so another value needs a new feature level. */
    static final int CLIENTS_MAX = 65_536;

    /** What outlives a session. */
    record Client(long clientId, long lastNumber, Owner owner) {
        long digest() {
            long digest = Digest64.append(Digest64.mix(clientId), lastNumber);
            return Digest64.append(Digest64.append(digest, owner.high()), owner.low());
        }
    }

    private final UndoLog undo;
    private final NavigableMap<Long, Client> byId = new TreeMap<>();
    /** The ids in {@code byId} that have an owner. */
    private final Map<Owner, NavigableSet<Long>> byOwner = new HashMap<>();
    /** The ids of the owner that has more than half of {@link #CLIENTS_MAX}, or null. There is at most one. */
    private @Nullable NavigableSet<Long> majority;
    /** False until the log has feature level 9, because earlier versions forget an id with its session. */
    private boolean isEnabled;
    /** Whether the log says that the table stays empty. */
    private boolean isForgetting;
    /** No id up to this one, inclusive, has been forgotten. */
    private long completeThrough = Long.MAX_VALUE;

    private long summedDigest;

    ExpiredClients(UndoLog undo) {
        this.undo = undo;
    }

    /** Records the state to which a rollback to the new mark returns. The entries record their own changes. */
    void onMarked() {
        boolean wasEnabled = isEnabled;
        boolean wasForgetting = isForgetting;
        long markedThrough = completeThrough;
        undo.record(() -> {
            isEnabled = wasEnabled;
            isForgetting = wasForgetting;
            completeThrough = markedThrough;
        });
    }

    void enable() {
        isEnabled = true;
    }

    /** Starts or stops forgetting every id with its session. */
    void forget(boolean isOn) {
        isForgetting = isOn;
        if (isOn) {
            List.copyOf(byId.keySet()).forEach(this::remove);
            completeThrough = Long.MAX_VALUE;
        }
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** Returns the owner of an expired id; {@link Owner#NONE} if it had none, or is unknown. */
    Owner ownerOf(long clientId) {
        Client client = byId.get(clientId);
        return client == null ? Owner.NONE : client.owner;
    }

    void add(Session expired) {
        if (!isEnabled || isForgetting || expired.isBlank()) {
            return;
        }
        Client client = new Client(expired.clientId, expired.lastNumber, expired.owner);
        link(client);
        if (undo.isRecording()) {
            undo.record(() -> unlink(client));
        }
        if (byId.size() > CLIENTS_MAX) {
            long highest = majority == null ? byId.lastKey() : majority.last();
            remove(highest);
            completeThrough = Math.min(completeThrough, highest - 1);
        }
    }

    /** Removes a client, and returns it. Returns null if the id is unknown. */
    @Nullable
    Client remove(long clientId) {
        Client client = byId.get(clientId);
        if (client != null) {
            unlink(client);
            if (undo.isRecording()) {
                undo.record(() -> link(client));
            }
        }
        return client;
    }

    boolean mayHaveForgotten(long clientId) {
        return clientId > completeThrough;
    }

    private void link(Client client) {
        byId.put(client.clientId, client);
        summedDigest += client.digest();
        if (!client.owner.isNone()) {
            NavigableSet<Long> owned = byOwner.computeIfAbsent(client.owner, owner -> new TreeSet<>());
            owned.add(client.clientId);
            if (owned.size() > CLIENTS_MAX / 2) {
                majority = owned;
            }
        }
    }

    private void unlink(Client client) {
        byId.remove(client.clientId);
        summedDigest -= client.digest();
        NavigableSet<Long> owned = byOwner.get(client.owner);
        if (owned == null) {
            return;
        }
        if (owned.size() == CLIENTS_MAX / 2 + 1) {
            majority = null;
        }
        owned.remove(client.clientId);
        if (owned.isEmpty()) {
            byOwner.remove(client.owner);
        }
    }

    /** Returns 0 while the table is not enabled. */
    long digest() {
        return isEnabled ? Digest64.append(summedDigest, completeThrough) : 0;
    }

    /** Writes nothing while the table is not enabled. */
    void writeTo(DataOutputStream out) throws IOException {
        if (!isEnabled) {
            return;
        }
        out.writeLong(completeThrough);
        out.writeInt(byId.size());
        for (Client client : byId.values()) {
            out.writeLong(client.clientId);
            out.writeLong(client.lastNumber);
            out.writeLong(client.owner.high());
            out.writeLong(client.owner.low());
        }
    }

    void readFrom(DataInputStream in, boolean wasEnabled, boolean wasForgetting) throws IOException {
        byId.clear();
        byOwner.clear();
        majority = null;
        summedDigest = 0;
        isEnabled = wasEnabled;
        isForgetting = wasForgetting;
        completeThrough = wasEnabled ? in.readLong() : Long.MAX_VALUE;
        int count = wasEnabled ? in.readInt() : 0;
        if (count < 0 || count > CLIENTS_MAX) {
            throw new IOException(
                    "corrupt table of expired clients: count=" + count + ", accepted: 0 to " + CLIENTS_MAX);
        }
        for (int i = 0; i < count; i++) {
            link(new Client(in.readLong(), in.readLong(), new Owner(in.readLong(), in.readLong())));
        }
    }
}
