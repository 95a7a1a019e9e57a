package io.dsfm.ratis.api;

import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.time.Duration;
import java.time.Instant;

/** A service whose request names what it does, for {@link ServiceMetricsTest}. */
@Service(application = "metered", proto = VaultProto.class, version = 1)
public class Metered {

    /** The same service as a later version, with two more handlers. */
    @Service(application = "metered", proto = VaultProto.class, version = 2, implementation = "next")
    public static final class Next extends Metered {
        public Next(State state) {
            super(state);
        }

        @OnTimer
        public void onAdded(Int64Value timer) {}

        @OnReply("Store")
        public void onStore(StringValue request, Outcome<StringValue> outcome) {}
    }

    private final Table<Long, StringValue> rows;

    public Metered(State state) {
        rows = state.table("rows", Keys.LONG, StringValue.getDefaultInstance());
        state.table("empty", Keys.LONG, StringValue.getDefaultInstance());
    }

    public StringValue store(StringValue request, Context context) {
        switch (request.getValue()) {
            case "reject" -> throw new Rejection(Code.FAILED_PRECONDITION, "as requested");
            case "overdue" -> context.schedule(Instant.EPOCH, request);
            case "tomorrow" -> context.schedule(Duration.ofDays(1), request);
            default -> rows.put(context.nextId(), request);
        }
        return request;
    }

    @OnTimer
    public void onDue(StringValue timer) {}

    public StringValue wipe(StringValue request) {
        throw new IllegalStateException("a bug");
    }

    public StringValue read(StringValue request) {
        return request;
    }

    public StringValue audit(StringValue request) {
        throw new Rejection(Code.PERMISSION_DENIED, "never");
    }
}
