package io.dsfm.service.testkit.workflows;

import com.google.protobuf.Empty;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Its ids appear only in an event, in the answer to a query, or in a repeated field. */
@Service(application = "depot", proto = ShopProto.class, name = "Depot")
public final class Depot extends Workflow {

    public Depot(State state) {
        super(state);
    }

    public Empty ship(ShipRequest request, Context context) {
        String id = create("parcel", request.getAddress(), request.getGrams(), context);
        context.emit(Shipped.newBuilder()
                .setAddress(request.getAddress())
                .setTrackingNumber(id)
                .build());
        return DONE;
    }

    public Empty deliver(DeliverRequest request, Context context) {
        take("parcel", request.getTrackingNumber(), context);
        return DONE;
    }

    public Empty complain(ComplainRequest request, Context context) {
        create("case", request.getText(), 0, context);
        return DONE;
    }

    public NextCaseReply nextCase(Empty request) {
        for (var row : entities.scan()) {
            if (row.value().getKind().equals("case")) {
                return NextCaseReply.newBuilder()
                        .setId(Long.parseLong(row.key()))
                        .setText(row.value().getText())
                        .build();
            }
        }
        return NextCaseReply.getDefaultInstance();
    }

    public Empty resolve(ResolveRequest request, Context context) {
        take("case", String.valueOf(request.getCaseId()), context);
        return DONE;
    }

    public ReserveReply reserve(ReserveRequest request, Context context) {
        require(request.getCount() > 0 && request.getCount() <= 5);
        ReserveReply.Builder reply = ReserveReply.newBuilder();
        for (int i = 0; i < request.getCount(); i++) {
            reply.addLockers(create("locker", "", 0, context));
        }
        return reply.build();
    }

    public Empty unlock(UnlockRequest request, Context context) {
        take("locker", request.getLocker(), context);
        return DONE;
    }
}
