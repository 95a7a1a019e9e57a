package io.dsfm.export.system;

import io.dsfm.export.system.payouts.PayRequest;
import io.dsfm.export.system.payouts.PayoutId;
import io.dsfm.export.system.payouts.PayoutRequested;
import io.dsfm.export.system.payouts.PayoutsProto;
import io.dsfm.export.system.payouts.Settlement;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.statemachine.Audience;
import java.time.Duration;

/** The service of the guide to side effects, which quotes it. */
@Service(application = "payouts", proto = PayoutsProto.class, version = 1)
public final class Payouts {

    private static final Duration RETRY = Duration.ofMillis(200);

    private final Table<Long, PayoutRequested> pending;
    private final Table<Long, Settlement> settled;

    public Payouts(State state) {
        pending = state.table("pending", Keys.LONG, PayoutRequested.getDefaultInstance());
        settled = state.table("settled", Keys.LONG, Settlement.getDefaultInstance());
    }

    public PayoutId pay(PayRequest request, Context context) {
        long id = context.nextId();
        pending.put(
                id, PayoutRequested.newBuilder().setId(id).setPayment(request).build());
        PayoutId payout = PayoutId.newBuilder().setId(id).build();
        askBank(payout, context);
        return payout;
    }

    @OnTimer
    public void askBank(PayoutId payout, Context context) {
        PayoutRequested request = pending.get(payout.getId());
        if (request != null) {
            context.emit(Audience.FOLLOWERS, request);
            context.schedule(RETRY, payout);
        }
    }

    public PayoutId settle(Settlement settlement, Context context) {
        if (pending.delete(settlement.getId())) {
            settled.put(settlement.getId(), settlement);
            context.emit(settlement);
        } else if (!settlement.equals(settled.get(settlement.getId()))) {
            throw new Rejection(Code.FAILED_PRECONDITION, "the bank contradicts its first answer");
        }
        return PayoutId.newBuilder().setId(settlement.getId()).build();
    }
}
