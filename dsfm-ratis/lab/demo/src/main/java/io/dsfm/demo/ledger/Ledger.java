package io.dsfm.demo.ledger;

import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** Accounts that earn interest. The bug: half a cent is rounded down. */
@Service(application = "ledger", proto = LedgerProto.class)
public class Ledger {
    private final Table<Long, Account> accounts;

    public Ledger(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
    }

    public Account deposit(Account request) {
        long id = request.getId();
        long cents =
                request.getCents() + (accounts.contains(id) ? accounts.get(id).getCents() : 0);
        accounts.put(id, request.toBuilder().setCents(cents).build());
        return accounts.get(id);
    }

    public Paid payInterest(Interest interest) {
        long total = 0;
        for (var row : accounts.scan()) {
            long cents = round(row.value().getCents() * interest.getPercent());
            deposit(row.value().toBuilder().setCents(cents).build());
            total += cents;
        }
        return Paid.newBuilder().setCents(total).build();
    }

    long round(long hundredths) {
        return (hundredths + 49) / 100;
    }

    /** Rounds half a cent up. */
    @Service(application = "ledger", proto = LedgerProto.class, version = 2)
    public static final class Fixed extends Ledger {
        public Fixed(State state) {
            super(state);
        }

        @Override
        long round(long hundredths) {
            return (hundredths + 50) / 100;
        }
    }
}
