package com.example.ticketing;

import com.example.ticketing.TicketingProto.CancelRequest;
import com.example.ticketing.TicketingProto.Count;
import com.example.ticketing.TicketingProto.CountRequest;
import com.example.ticketing.TicketingProto.NewSeat;
import com.example.ticketing.TicketingProto.Order;
import com.example.ticketing.TicketingProto.Payment;
import com.example.ticketing.TicketingProto.PaymentRequested;
import com.example.ticketing.TicketingProto.ReserveRequest;
import com.example.ticketing.TicketingProto.Seat;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** Sells seats. A reservation holds its seat until a worker reports the payment. */
@Service(application = "ticketing", proto = TicketingProto.class, version = 1)
public class Ticketing {

    final Table<Long, Seat> seats;
    private final Table<Long, Order> orders;

    public Ticketing(State state) {
        seats = state.table("seats", Keys.LONG, Seat.getDefaultInstance());
        orders = state.table("orders", Keys.LONG, Order.getDefaultInstance());
    }

    public Seat addSeat(NewSeat request) {
        require(request.getCents() > 0, "a seat must have a price");
        require(!seats.contains(request.getId()), "the seat exists");
        Seat seat = Seat.newBuilder()
                .setId(request.getId())
                .setSection(request.getSection())
                .setCents(request.getCents())
                .build();
        seats.put(seat.getId(), seat);
        return seat;
    }

    public Order reserve(ReserveRequest request, Context context) {
        Seat seat = seats.get(request.getSeat());
        require(seat != null && seat.getOrder() == 0, "the seat is not available");
        Order order = Order.newBuilder()
                .setId(context.nextId())
                .setSeat(seat.getId())
                .setBuyer(context.caller())
                .build();
        orders.put(order.getId(), order);
        seats.put(seat.getId(), seat.toBuilder().setOrder(order.getId()).build());
        context.emit(PaymentRequested.newBuilder()
                .setOrder(order.getId())
                .setCents(seat.getCents())
                .build());
        return order;
    }

    public Order confirm(Payment payment) {
        return move(
                payment.getOrder(),
                Order.Status.HELD,
                payment.getApproved() ? Order.Status.SOLD : Order.Status.DECLINED);
    }

    public Order cancel(CancelRequest request) {
        return move(request.getOrder(), Order.Status.SOLD, Order.Status.CANCELLED);
    }

    public Count countSeats(CountRequest request) {
        throw new Rejection(Code.UNIMPLEMENTED, "this version has no index of sections");
    }

    private Order move(long id, Order.Status from, Order.Status to) {
        Order order = orders.get(id);
        require(order != null && order.getStatus() == from, "the order is not " + from);
        orders.put(id, order.toBuilder().setStatus(to).build());
        if (to != Order.Status.SOLD) {
            seats.put(
                    order.getSeat(),
                    seats.get(order.getSeat()).toBuilder().clearOrder().build());
        }
        return orders.get(id);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new Rejection(Code.FAILED_PRECONDITION, message);
        }
    }
}
