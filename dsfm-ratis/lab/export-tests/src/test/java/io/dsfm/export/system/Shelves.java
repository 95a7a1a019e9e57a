package io.dsfm.export.system;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.dsfm.export.system.shelves.Count;
import io.dsfm.export.system.shelves.Done;
import io.dsfm.export.system.shelves.FillRequest;
import io.dsfm.export.system.shelves.Item;
import io.dsfm.export.system.shelves.PutRequest;
import io.dsfm.export.system.shelves.ShelvesProto;
import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.Triple;

/** A service with every kind of key, field and name that a mirror must handle. */
@Service(application = "shelves", proto = ShelvesProto.class, version = 1)
public final class Shelves {

    /** A journal of the greatest size holds fewer writes with keys of this length than {@link #CHURN_WRITES}. */
    private static final String LONG_KEY = "k".repeat(4_000);

    static final int CHURN_WRITES = 35_000;

    private final Table<Triple<String, Integer, ByteString>, Item> items;
    private final Table<String, Timestamp> times;
    private final Table<String, Done> names;
    private final Table<Long, Count> counts;
    private final Table<String, Count> scratch;

    public Shelves(State state) {
        items = state.table("Order-Items.v1", Keys.tuple(Keys.STRING, Keys.INT, Keys.BYTES), Item.getDefaultInstance());
        times = state.table("excluded", Keys.STRING, Timestamp.getDefaultInstance());
        names = state.table("user", Keys.STRING, Done.getDefaultInstance());
        counts = state.table("counts", Keys.LONG, Count.getDefaultInstance());
        scratch = state.table("scratch", Keys.STRING, Count.getDefaultInstance());
        var unused = items.index("by-size", Keys.INT, Item::getSmall);
    }

    @ShardKey(ShardKey.NONE)
    public Done put(PutRequest request) {
        var key = new Triple<>(request.getName(), -1, ByteString.copyFrom(new byte[] {0, -1}));
        if (request.hasItem()) {
            items.put(key, request.getItem());
            times.put(request.getName(), request.getItem().getAt());
            names.put(request.getName(), Done.getDefaultInstance());
        } else {
            items.delete(key);
            times.delete(request.getName());
            names.delete(request.getName());
        }
        return Done.getDefaultInstance();
    }

    @ShardKey(ShardKey.NONE)
    public Done fill(FillRequest request) {
        Count count = Count.newBuilder()
                .setCount(request.getCount())
                .setKey("k")
                .setSecret("hunter2")
                .build();
        for (long key = request.getFrom(); key < request.getTo(); key++) {
            if (request.getCount() == 0) {
                counts.delete(key);
            } else {
                counts.put(key, count);
            }
        }
        return Done.getDefaultInstance();
    }

    /** Pushes earlier writes out of the journal. */
    @ShardKey(ShardKey.NONE)
    public Done churn(FillRequest request) {
        for (long count = request.getFrom(); count < request.getTo(); count++) {
            scratch.put(LONG_KEY, Count.newBuilder().setCount(count).build());
        }
        return Done.getDefaultInstance();
    }
}
