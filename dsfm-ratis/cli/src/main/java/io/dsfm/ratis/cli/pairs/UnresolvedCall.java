package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.proto.Calls.Item;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.ratis.proto.Calls.Resolve;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A call that has left its queue without a successful run of its reply handler.
 *
 * @param call has an outcome if the sender has stored it, or the receiver's results still hold it
 * @param hasHandlerFailed false if the receiver had discarded the outcome, so that the handler has not run
 */
record UnresolvedCall(Direction direction, PastCall call, boolean hasHandlerFailed) {

    static List<UnresolvedCall> of(Direction direction) throws Exception {
        if (direction.pair().getUnresolvedCalls() == 0) {
            return List.of();
        }
        List<Pair.Unresolved> rows = direction.sender().unresolved(direction.peer());
        Map<Long, NavigableMap<Long, Item>> forgotten = new LinkedHashMap<>();
        for (Pair.Unresolved row : rows) {
            if (!row.hasOutcome() && direction.receiver() != null) {
                Item item = row.getItem();
                forgotten
                        .computeIfAbsent(item.getStream(), stream -> new TreeMap<>())
                        .put(item.getNumber(), item);
            }
        }
        Map<Item, PastCall> found = new HashMap<>();
        for (var stream : forgotten.entrySet()) {
            NavigableMap<Long, Item> items = stream.getValue();
            CallSearch.atReceiver(direction, stream.getKey(), items.firstKey(), items.lastKey())
                    .run(call -> {
                        Item item = items.get(call.number());
                        if (item != null && isSame(item, call)) {
                            found.put(item, call.withRequest(item.getRequest()));
                        }
                    });
        }
        List<UnresolvedCall> calls = new ArrayList<>();
        for (Pair.Unresolved row : rows) {
            PastCall stored = PastCall.of(row.getItem(), row.hasOutcome() ? row.getOutcome() : null, null);
            calls.add(new UnresolvedCall(direction, found.getOrDefault(row.getItem(), stored), row.hasOutcome()));
        }
        return calls;
    }

    private static boolean isSame(Item item, PastCall call) {
        return item.getMethod().equals(call.method())
                && (call.request() == null || item.getRequest().equals(call.request()));
    }

    /** Unique among all groups, since the stream is a history id of the sender. */
    String id() {
        return direction.peer() + ":" + HexFormat.of().toHexDigits(call.stream()) + ":" + call.number();
    }

    /** Runs the reply handler with the real outcome. */
    void resolve() throws Exception {
        submit(hasHandlerFailed ? input() : input().setOutcome(Objects.requireNonNull(call.outcome())));
    }

    /** Runs the reply handler with an outcome in the text format of replies. */
    void resolve(String outcome) throws Exception {
        if (call.outcome() != null) {
            throw CommandException.usage("the real outcome of " + id() + " is known, so leave out --outcome");
        }
        Side receiver = direction.receiver();
        if (receiver == null) {
            throw CommandException.usage("--outcome needs an answer from " + direction.peer() + ", which may know the"
                    + " real one; if this command lacks its addresses, add --peer and --peer-nodes");
        }
        byte[] reply;
        try {
            reply = ApiPorts.parseReply(receiver.schema(), call.method(), outcome);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--outcome: " + e.getMessage(), e);
        }
        submit(input().setOutcome(ServiceBytes.parse(reply).outcome()));
    }

    void drop() throws Exception {
        submit(input().setDrop(true));
    }

    private Resolve.Builder input() {
        return Resolve.newBuilder()
                .setPeer(direction.peer())
                .setStream(call.stream())
                .setNumber(call.number());
    }

    private void submit(Resolve.Builder input) throws Exception {
        direction.sender().submit("$Resolve", input.build());
    }
}
