package io.dsfm.export.system;

import io.dsfm.export.system.shop.AuthorizationRequested;
import io.dsfm.export.system.shop.Decision;
import io.dsfm.export.system.shop.OrderId;
import io.dsfm.export.system.shop.Pending;
import io.dsfm.export.system.shop.PlaceRequest;
import io.dsfm.export.system.shop.ShopProto;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.time.Duration;

/** Asks a worker to authorize each order, and accepts one answer. */
@Service(application = "shop", proto = ShopProto.class, version = 1)
public final class Shop {

    private final Table<Long, Pending> pending;

    public Shop(State state) {
        pending = state.table("pending", Keys.LONG, Pending.getDefaultInstance());
    }

    public OrderId place(PlaceRequest request, Context context) {
        long id = context.nextId();
        OrderId order = OrderId.newBuilder().setId(id).build();
        long timer = context.schedule(Duration.ofMinutes(10), order);
        pending.put(id, Pending.newBuilder().setTimer(timer).build());
        context.emit(
                AuthorizationRequested.newBuilder().setId(id).setOrder(request).build());
        return order;
    }

    public OrderId decide(Decision decision, Context context) {
        Pending order = pending.get(decision.getId());
        if (order == null) {
            throw new Rejection(Code.FAILED_PRECONDITION, "already decided, or timed out");
        }
        context.cancel(order.getTimer());
        pending.delete(decision.getId());
        context.emit(decision);
        return OrderId.newBuilder().setId(decision.getId()).build();
    }

    @OnTimer
    public void onTimeout(OrderId order, Context context) {
        decide(Decision.newBuilder().setId(order.getId()).setApproved(false).build(), context);
    }
}
