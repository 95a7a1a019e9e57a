package io.dsfm.ratis.api;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Answers every call with its caller, but fails for one. */
@Service(application = "desk", proto = DeskProto.class, version = 1)
public final class Desk {
    public Desk(State state) {}

    public StringValue book(Empty request, Context context) {
        if (context.caller().equals("token:un lucky#")) {
            throw new IllegalStateException("unlucky");
        }
        return who(request, context);
    }

    public StringValue cancel(Empty request, Context context) {
        return StringValue.of(context.requireCaller());
    }

    public StringValue who(Empty request, Context context) {
        return StringValue.of(context.caller());
    }

    public StringValue audit(Empty request, Context context) {
        return StringValue.of(context.caller());
    }
}
