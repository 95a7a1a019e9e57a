package io.dsfm.maelstrom.workload.service;

import io.dsfm.maelstrom.workload.service.proto.Item;
import io.dsfm.maelstrom.workload.service.proto.Items;
import io.dsfm.maelstrom.workload.service.proto.ListsProto;
import io.dsfm.maelstrom.workload.service.proto.Operation;
import io.dsfm.maelstrom.workload.service.proto.TransactReply;
import io.dsfm.maelstrom.workload.service.proto.TransactRequest;
import io.dsfm.maelstrom.workload.store.StoreApplication;
import io.dsfm.service.Keys;
import io.dsfm.service.Pair;
import io.dsfm.service.Scan;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** Append-only lists with transactions. Each item is a row, keyed by its list and its index. */
@Service(application = "maelstrom-lists", proto = ListsProto.class, outputBytes = StoreApplication.REPLY_BYTES)
public final class ListService {

    private final Table<Pair<String, Long>, Item> items;

    public ListService(State state) {
        items = state.table("items", Keys.tuple(Keys.STRING, Keys.LONG), Item.getDefaultInstance());
    }

    public TransactReply transact(TransactRequest request) {
        TransactReply.Builder reply = TransactReply.newBuilder();
        for (Operation operation : request.getOperationsList()) {
            Scan<Pair<String, Long>, Item> list = items.scan(Pair.prefix(operation.getKey()));
            Items.Builder result = reply.addResultsBuilder();
            if (operation.hasAppend()) {
                long length = list.reversed().limit(1).stream()
                        .mapToLong(last -> last.key().second() + 1)
                        .sum();
                items.put(Pair.of(operation.getKey(), length), operation.getAppend());
            } else {
                list.forEach(row -> result.addItems(row.value()));
            }
        }
        return reply.build();
    }
}
