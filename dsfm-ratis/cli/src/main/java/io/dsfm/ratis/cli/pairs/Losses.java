package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.proto.Calls.Item;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.statemachine.TextFormat;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * Lists every call of one {@link Gap}, in order: with its contents where they are retained, and otherwise as a range. It
 * prints as it reads, because a gap may hold millions of calls.
 *
 * <p>Threading: one thread.
 */
final class Losses {

    private final Direction direction;
    private final Gap gap;
    private final CallsReport report;
    /** The calls that are still in the sender's outbox. */
    private final NavigableMap<Long, Item> pending;

    private long next;

    private Losses(Direction direction, Gap gap, CallsReport report) throws Exception {
        this.direction = direction;
        this.gap = gap;
        this.report = report;
        this.pending = gap.kind() == Gap.Kind.REPEATED
                ? direction.sender().pending(direction.peer(), gap)
                : Collections.emptyNavigableMap();
        this.next = gap.first();
    }

    /** Lists the gaps of both directions. Both sides must have answered. */
    static void list(GroupPair pair, CallsReport report) throws Exception {
        boolean hasAny = false;
        for (Direction direction : pair.directions()) {
            Side sender = direction.sender();
            Pair received = Objects.requireNonNull(direction.receiver()).pair(sender.name());
            for (Gap gap : Gap.between(direction.pair(), sender.history(), received)) {
                hasAny = true;
                new Losses(direction, gap, report).list();
            }
        }
        if (!hasAny) {
            report.note("No call was lost, and none would repeat.");
        }
    }

    private void list() throws Exception {
        report.gap(direction, gap);
        CallSearch search = gap.kind() == Gap.Kind.LOST_BY_RECEIVER
                ? CallSearch.atSender(direction, gap.stream(), gap.first(), gap.last())
                : CallSearch.atReceiver(direction, gap.stream(), gap.first(), gap.last());
        search.run(call -> {
            listUnfound(call.number() - 1);
            Item item = pending.get(call.number());
            listCall(item == null ? call : call.withRequest(item.getRequest()));
        });
        listUnfound(gap.last());
    }

    private void listUnfound(long through) throws Exception {
        if (next > through) {
            return;
        }
        for (Item item : pending.subMap(next, true, through, true).values()) {
            listRange(item.getNumber() - 1);
            listCall(PastCall.of(item, null, null));
        }
        listRange(through);
    }

    private void listRange(long through) {
        if (next <= through) {
            report.range(direction, gap, next, through);
            next = through + 1;
        }
    }

    private void listCall(PastCall call) throws Exception {
        boolean isFromReceiver = call.result() != null && gap.kind() != Gap.Kind.LOST_BY_RECEIVER;
        TextFormat format = isFromReceiver
                ? Objects.requireNonNull(direction.receiver())
                        .formats()
                        .at(call.result().index())
                : direction.format();
        report.call(direction, gap, call, format);
        next = call.number() + 1;
    }
}
