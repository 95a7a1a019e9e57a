package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.runtime.ShardKeys.Route;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.statemachine.internal.ShardHash;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The name under which other groups know this one, and the keys and ids that it owns.
 *
 * <pre>
 * UNNAMED --$Found without shards--> NAMED                     both own every key
 * NAMED   --$Found with another name, before any pair--> NAMED
 * UNNAMED --$Found with shards--> WAITING --$Open--> OPEN      a waiting shard rejects every request
 * WAITING --$Found with group ids--> WAITING                   it can then open with those ids only
 * </pre>
 *
 * <p>Older nodes lack {@link ShardHash}, so only a shard may reach it.
 */
final class Founding {

    static final String TABLE = "$founding";
    static final byte[] FOUND_KEY = {0};

    private static final byte[] OPEN_KEY = {1};
    private static final byte[] KEY_ROW_KEY = {0};
    private static final int PRETENDED_SHARDS = 2;

    /** For the test kit: whether {@link #isLocal} behaves as in a shard, although the group owns every key. */
    boolean pretendsToBeShard;

    private final Definition definition;
    private final ShardKeys keys;
    private final Rows rows;
    private final SystemTables system;
    private final TableSlot table;
    private Founded cached = Founded.NOT_YET;
    /** An undo or a rollback is a write too, so this tells whether {@link #cached} is current. */
    private long cachedWriteCount = -1;

    Founding(Definition definition, Rows rows, SystemTables system) {
        this.definition = definition;
        this.keys = definition.handlers().shardKeys();
        this.rows = rows;
        this.system = system;
        this.table = rows.table(TABLE);
    }

    /** Whether a peer is this group, or another shard of its service. */
    boolean isOwn(String peer) {
        return peer.equals(name()) || founded().shards().contains(peer);
    }

    /** Empty until the group is founded. */
    String name() {
        return founded().name();
    }

    /** Empty unless the group is a shard. */
    String shard() {
        return founded().isShard() ? name() : "";
    }

    /** False only for a shard that waits for the others. */
    boolean isOpen() {
        return !founded().isShard() || hasOpenRow();
    }

    /** Returns the name of the shard that owns a request, or an empty string if the group is no shard. */
    String ownerOf(Handler handler, byte[] request) {
        Route route = keys.requireRoutable(handler.name());
        Founded founded = founded();
        return route != null && founded.isShard() ? founded.shards().get(placeOf(route, request, founded)) : "";
    }

    /** As {@link io.dsfm.service.Context#isLocal}. */
    boolean isLocal(String method, Message request) {
        GeneratedTypes.requireType(
                definition.schema().requireMethod(method).getInputType(),
                Objects.requireNonNull(request, "the request is null"),
                "request",
                method);
        Route route = keys.requireRoutable(method);
        if (route == null) {
            return true;
        }
        Founded founded = founded();
        if (founded.isShard()) {
            return placeOf(route, request.toByteArray(), founded) == founded.place();
        }
        return !pretendsToBeShard || placeOf(route, request.toByteArray(), PRETENDED_SHARDS) == 0;
    }

    /** Rejects a request that this group must not execute. */
    void requireOwn(Handler handler, byte[] request) {
        Founded founded = founded();
        if (!founded.isShard()) {
            return;
        }
        if (!hasOpenRow()) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION,
                    "the shard waits for the other shards: shard=" + founded.name() + "; start all shards, and retry");
        }
        Route route = Objects.requireNonNull(keys.route(handler.name()));
        int place = route.hasKey() ? placeOf(route, request, founded) : founded.place();
        if (place != founded.place()) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION,
                    "the key belongs to another shard: method=" + handler.name() + ", key=" + route.fieldName()
                            + ", owner=" + founded.shards().get(place) + ", shard=" + founded.name()
                            + "; route the request by the shard map");
        }
    }

    /** Takes the next id. A shard takes only those that it would own as a key. */
    long nextId() {
        Founded founded = founded();
        long last = system.lastId();
        long next = founded.isShard()
                ? ShardHash.nextInteger(last, founded.place(), founded.shards().size())
                : last + 1;
        system.takeId(next);
        return next;
    }

    /** Executes {@code $Found} or {@code $Open} in a transaction, and returns the description. */
    byte[] execute(String name, byte[] body) {
        if (name.equals("$Found")) {
            found(body);
        } else {
            open(body);
        }
        return describe();
    }

    /** Stores the keys of a shard's methods, which no later version may change. */
    void rememberKeys() {
        if (!founded().isShard()) {
            return;
        }
        for (Route route : keys.routes()) {
            TableSlot remembered = rows.table(route.table());
            if (remembered.rowCount() == 0) {
                rows.put(remembered, KEY_ROW_KEY, new byte[0]);
            }
        }
    }

    /** Returns a {@code Description}. */
    byte[] describe() {
        FieldWriter out = new FieldWriter();
        if (!name().isEmpty()) {
            out.element(1, founded().encode());
        }
        if (hasOpenRow()) {
            for (String id :
                    Fields.of(Objects.requireNonNull(rows.get(table, OPEN_KEY))).strings(1)) {
                out.element(2, id.getBytes(StandardCharsets.UTF_8));
            }
        }
        keys.routes().forEach(route -> out.element(3, route.encode()));
        return out.number(4, hasRows() ? 1 : 0).toBytes();
    }

    /** The description tells the node why a group has not become a shard. */
    private void found(byte[] body) {
        Founded next = Founded.decode(body);
        if (!name().isEmpty() && !isRenaming(next)) {
            recordIds(next.groupIds());
            return;
        }
        PairTable.requireValidName(next.name());
        next.shards().forEach(PairTable::requireValidName);
        boolean isListedOnce = next.place() >= 0
                && Set.copyOf(next.shards()).size() == next.shards().size();
        if (next.isShard() && !isListedOnce) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "invalid shards: name=" + next.name() + ", shards=" + next.shards()
                            + ", accepted: different names, including the group's own");
        }
        if (next.isShard() && (keys.routes().isEmpty() || hasRows())) {
            return;
        }
        rows.put(table, FOUND_KEY, next.withGroupIds(List.of()).encode());
        system.mark();
        rememberKeys();
    }

    /** Other shards open because of the recorded ids, so these never change. */
    private void recordIds(List<String> ids) {
        Founded founded = founded();
        if (!ids.isEmpty() && !isOpen() && founded.groupIds().isEmpty()) {
            requireValidIds(ids, founded);
            rows.put(table, FOUND_KEY, founded.withGroupIds(ids).encode());
        }
    }

    /**
     * A group that was restored to before its founding may have taken a name that its callers do not use. No peer has recorded
     * that name while the group has no pair.
     */
    private boolean isRenaming(Founded next) {
        boolean hasShards = founded().isShard() || next.isShard();
        boolean hasPairs = rows.table(PairTable.PAIRS_TABLE).rowCount() > 0;
        return !hasShards && !hasPairs && !next.name().equals(name());
    }

    private void open(byte[] body) {
        Founded founded = founded();
        if (!founded.isShard()) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION, "the group cannot open, because it is not founded as a shard");
        }
        if (hasOpenRow()) {
            return;
        }
        List<String> ids = Fields.of(body).strings(1);
        requireValidIds(ids, founded);
        if (!founded.groupIds().isEmpty() && !founded.groupIds().equals(ids)) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT, "invalid group ids: ids=" + ids + ", accepted: " + founded.groupIds());
        }
        rows.put(table, OPEN_KEY, body);
    }

    private static void requireValidIds(List<String> ids, Founded founded) {
        if (ids.size() != founded.shards().size() || !ids.get(founded.place()).equals(founded.groupId())) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "invalid group ids: ids=" + ids + ", accepted: one for each of " + founded.shards() + ", with "
                            + founded.groupId() + " for " + founded.name());
        }
    }

    /** Whether anything is stored that another shard might own. Counters and the status of indexes are not. */
    private boolean hasRows() {
        for (TableSlot slot : rows.tables()) {
            String name = slot.name();
            boolean holdsCalls = name.startsWith(SystemTables.CALLS_PREFIX) && !name.equals(PairTable.HISTORY_TABLE);
            if (slot.rowCount() > 0
                    && (!SystemTables.isSystem(name) || SystemTables.isTimerTable(name) || holdsCalls)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasOpenRow() {
        return table.rowCount() > 1;
    }

    private Founded founded() {
        if (table.rowCount() == 0) {
            return Founded.NOT_YET;
        }
        if (cachedWriteCount != table.writeCount()) {
            cached = Founded.decode(rows.get(table, FOUND_KEY));
            cachedWriteCount = table.writeCount();
        }
        return cached;
    }

    private static int placeOf(Route route, byte[] request, Founded founded) {
        return placeOf(route, request, founded.shards().size());
    }

    private static int placeOf(Route route, byte[] request, int shards) {
        return ShardHash.ofRequest(request, route.fieldNumber(), route.fieldType(), shards);
    }
}
