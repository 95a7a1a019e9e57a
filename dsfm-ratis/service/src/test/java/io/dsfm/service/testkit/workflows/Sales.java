package io.dsfm.service.testkit.workflows;

import com.google.protobuf.Empty;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** A chain of four calls. The last needs the customer from the first, and the exact total from the third. */
@Service(application = "sales", proto = ShopProto.class, name = "Sales")
public final class Sales extends Workflow {

    public Sales(State state) {
        super(state);
    }

    public QuoteReply quote(QuoteRequest request, Context context) {
        long price = 10_000L + context.random().nextInt(10_000);
        return QuoteReply.newBuilder()
                .setId(create("quote", request.getCustomer(), price, context))
                .setPrice(price)
                .build();
    }

    public OrderReply order(OrderRequest request, Context context) {
        Entity quote = take("quote", request.getQuoteId(), context);
        return OrderReply.newBuilder()
                .setId(create("order", quote.getText(), quote.getNumber(), context))
                .build();
    }

    public BillReply bill(BillRequest request, Context context) {
        Entity order = take("order", request.getOrderId(), context);
        long total = order.getNumber() * 6 / 5;
        return BillReply.newBuilder()
                .setInvoiceNumber(create("invoice", order.getText(), total, context))
                .setTotal(total)
                .build();
    }

    public Empty pay(PayRequest request, Context context) {
        Entity invoice = take("invoice", request.getInvoiceNumber(), context);
        require(invoice.getText().equals(request.getCustomer()) && invoice.getNumber() == request.getAmount());
        return DONE;
    }
}
