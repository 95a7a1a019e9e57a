package io.dsfm.demo.tally;

import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** Keeps a total. A negative amount makes the handler loop for ever, after it has written its row. */
@Service(application = Tally.APPLICATION, proto = TallyProto.class)
public final class Tally {

    public static final String APPLICATION = "tally";

    private final Table<Integer, Amount> totals;

    public Tally(State state) {
        totals = state.table("totals", Keys.INT, Amount.getDefaultInstance());
    }

    public Amount add(Amount amount) {
        Amount before = totals.get(0);
        Amount total = Amount.newBuilder()
                .setValue((before == null ? 0 : before.getValue()) + amount.getValue())
                .build();
        totals.put(0, total);
        long rest = amount.getValue();
        while (rest != 0) {
            rest >>= 1; // the bug: a negative number never reaches 0
        }
        return total;
    }
}
