package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.orderentry.Outcome.Status;
import org.jspecify.annotations.Nullable;

/**
 * Takes over a trader from the journal of a DSFM 1.2 gateway. Its orders can trade meanwhile. Each fill or cancellation
 * lowers an order's remaining lots, so the import has every event once those lots equal the books'.
 */
final class Imports {

    private final Execution execution;
    private final Trader trader;

    Imports(Execution execution, Trader trader) {
        this.execution = execution;
        this.trader = trader;
    }

    static Status mayStart(@Nullable Trader known) {
        if (known == null) {
            return Status.DONE;
        }
        return switch (known.account.imported) {
            case NONE -> known.account.reportsEnd == 0 ? Status.DONE : Status.IN_USE;
            case STARTED -> Status.DONE;
            case FINISHED -> Status.IMPORTED;
        };
    }

    /** Returns the trader with an empty account. */
    Trader start(Step.StartImport start) {
        String prefix = trader.account.prefix();
        execution.rows.keysAfter(prefix).toList().forEach(key -> execution.rows.remove(prefix + key));
        Account account = new Account(trader.account.number);
        account.imported = Account.Import.STARTED;
        account.hasLoggedOn = true;
        account.confirmedEnd = start.firstReport();
        account.reportsEnd = start.firstReport();
        return execution.open(trader.caller, account);
    }

    Status execute(Step step) {
        if (step instanceof Step.ImportName name) {
            new ClOrdIds(execution.rows, trader).add(name.clOrdId(), name.order() == null ? null : add(name.order()));
        } else if (step instanceof Step.ImportReport report) {
            trader.queue(report.report());
        } else if (step instanceof Step.ImportEvent event) {
            execution.apply(trader, event.type(), event.payload(), event.timestampNanos());
        } else if (!(step instanceof Step.FinishImport)) {
            return Status.MALFORMED;
        } else if (trader.openOrders().equals(execution.books.openOrders(trader.caller))) {
            trader.account.imported = Account.Import.FINISHED;
        } else {
            return Status.UNKNOWN_ORDERS;
        }
        return Status.DONE;
    }

    private Order add(OrderState state) {
        Order known = trader.order(state.id());
        if (known != null) {
            return known;
        }
        Order order = trader.add(new Order(state));
        if (order.isOpen()) {
            execution.ticks().trySet(order.terms().instrument());
        }
        return order;
    }
}
