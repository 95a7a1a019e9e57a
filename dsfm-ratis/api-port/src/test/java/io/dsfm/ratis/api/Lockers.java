package io.dsfm.ratis.api;

import com.google.protobuf.StringValue;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** A sharded service whose rows record what was executed, and for whom. */
@Service(application = "lockers", proto = VaultProto.class, version = 1)
public final class Lockers {

    private final Table<String, StringValue> rows;

    public Lockers(State state) {
        rows = state.table("rows", Keys.STRING, StringValue.getDefaultInstance());
    }

    /** For the request {@code a>b}, also calls {@code Wipe} with {@code b}. */
    @ShardKey("value")
    public StringValue store(StringValue request, Context context) {
        String key = request.getValue();
        if (key.contains(">")) {
            context.send("Wipe", StringValue.of(key.substring(key.indexOf('>') + 1)));
        }
        return append(key, "stored by " + context.caller());
    }

    @ShardKey("value")
    public StringValue wipe(StringValue request, Context context) {
        return append(request.getValue(), "wiped by " + context.caller());
    }

    @OnReply
    public void onWiped(StringValue request, Outcome<StringValue> outcome) {
        append("reply " + request.getValue(), outcome.isOk() ? "OK" : String.valueOf(outcome.code()));
    }

    @ShardKey("value")
    public StringValue read(StringValue request) {
        return audit(request);
    }

    /** Reads a row on any shard. */
    @ShardKey(ShardKey.NONE)
    public StringValue audit(StringValue request) {
        StringValue row = rows.get(request.getValue());
        return row == null ? StringValue.getDefaultInstance() : row;
    }

    private StringValue append(String key, String text) {
        StringValue row = StringValue.of(audit(StringValue.of(key)).getValue() + text + ";");
        rows.put(key, row);
        return row;
    }
}
