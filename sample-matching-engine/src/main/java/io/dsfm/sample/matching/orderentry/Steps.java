package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import org.jspecify.annotations.Nullable;

/**
 * Executes a gateway's steps for the input's sender. A step runs only if it comes from the lease's holder and has the next
 * number. So after a refusal, a gateway can send everything again without changing the order. A repeated step does nothing.
 */
final class Steps {

    private final Execution execution;
    private final Leases leases;
    private final String caller;

    Steps(Execution execution) {
        this.execution = execution;
        leases = execution.leases();
        caller = execution.context.caller();
    }

    Outcome execute(EntryInput.ForTrader input) {
        Step step = input.step();
        if (!leases.tryUse(input.grant())) {
            return Outcome.of(Status.FENCED);
        }
        Trader trader = execution.trader(caller);
        if (step instanceof Step.Attach || step instanceof Step.StartImport) {
            return takeOver(trader, input.grant(), step);
        }
        if (trader == null || !trader.account.grant.equals(input.grant())) {
            return Outcome.of(Status.FENCED);
        }
        if (input.number() != trader.account.nextStep) {
            boolean isRepeated = input.number() < trader.account.nextStep;
            return new Outcome(isRepeated ? Status.DONE : Status.OUT_OF_ORDER, trader.account.reportsEnd);
        }
        trader.account.nextStep++;
        Status status = trader.account.imported == Account.Import.STARTED
                ? new Imports(execution, trader).execute(step)
                : execute(trader, step);
        return new Outcome(status, trader.account.reportsEnd);
    }

    private Outcome takeOver(@Nullable Trader known, Grant grant, Step step) {
        Grant previous = known == null ? grant : known.account.grant;
        boolean isOtherGateway = previous.gateway() != grant.gateway();
        if (isOtherGateway && leases.isAlive(previous)) {
            return Outcome.of(Status.HELD);
        }
        Status status = step instanceof Step.Attach ? mayAttach(known) : Imports.mayStart(known);
        if (status != Status.DONE) {
            return Outcome.of(status);
        }
        if (isOtherGateway) {
            leases.release(previous); // so that its next renewal tells it
        }
        Trader trader = known != null ? known : execution.open(caller, Account.create(execution.rows));
        if (step instanceof Step.StartImport start) {
            trader = new Imports(execution, trader).start(start);
        }
        bind(trader.account, grant);
        disconnect(trader);
        return new Outcome(Status.DONE, trader.account.reportsEnd);
    }

    /** Nobody would report the fills of an order that order entry does not know. */
    private Status mayAttach(@Nullable Trader known) {
        boolean knowsOrders = known == null
                ? execution.books.openOrders(caller).isEmpty()
                : known.account.imported != Account.Import.STARTED;
        return knowsOrders ? Status.DONE : Status.UNKNOWN_ORDERS;
    }

    private void bind(Account account, Grant grant) {
        String holder = leases.holderOf(grant);
        if (!holder.equals(account.holder)) {
            account.holder = holder;
            account.holderSinceNanos = execution.nextId();
        }
        account.grant = grant;
        account.nextStep = 1;
    }

    private Status execute(Trader trader, Step step) {
        Account account = trader.account;
        if (step instanceof Step.Execute execute) {
            account.resetMillis = execute.resetMillis();
            account.lastSequence = execute.sequence();
            new Requests(execution, trader, execute).execute();
        } else if (step instanceof Step.Confirm confirm) {
            trader.confirm(confirm.reportsEnd());
        } else if (step instanceof Step.Logon logon) {
            account.hasLoggedOn = true;
            account.cancelsOnDisconnect = logon.cancelsOnDisconnect();
        } else if (step instanceof Step.Disconnect) {
            disconnect(trader);
        } else if (step instanceof Step.Day day) {
            setDay(trader, day);
        } else {
            return Status.MALFORMED;
        }
        return Status.DONE;
    }

    private void disconnect(Trader trader) {
        if (trader.account.cancelsOnDisconnect) {
            trader.account.cancelsOnDisconnect = false;
            cancelAll(trader);
        }
    }

    private void setDay(Trader trader, Step.Day day) {
        Account account = trader.account;
        if (account.dayEndNanos != Step.Day.ENDLESS && day.nowNanos() >= account.dayEndNanos) {
            account.firstNameOfDay = account.nextName;
            cancelAll(trader); // orders from before EndTime was set or moved have no deadline, or a later one
        }
        account.dayEndNanos = day.endNanos();
    }

    private void cancelAll(Trader trader) {
        if (trader.account.openOrders > 0) {
            execution.submit(new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL));
        }
    }
}
