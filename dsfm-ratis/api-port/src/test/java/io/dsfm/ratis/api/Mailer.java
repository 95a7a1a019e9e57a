package io.dsfm.ratis.api;

import com.google.protobuf.StringValue;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.statemachine.Audience;

/** Emits an event for each kind of audience. */
@Service(application = "mailer", proto = VaultProto.class, version = 1)
public final class Mailer {

    public Mailer(State state) {}

    /** The request names the recipient of a letter. */
    @ShardKey("value")
    public StringValue store(StringValue recipient, Context context) {
        context.emit(StringValue.of("plain"));
        context.emit(Audience.FOLLOWERS, StringValue.of("code"));
        context.emit(Audience.named(context.caller()), StringValue.of("receipt"));
        context.emit(Audience.named(recipient.getValue(), "archive"), StringValue.of("letter"));
        context.emit(Audience.EVERYBODY, StringValue.of("news"));
        if (recipient.getValue().isEmpty()) {
            throw new Rejection(Code.INVALID_ARGUMENT, "no recipient");
        }
        return recipient;
    }

    /** Lets the group call {@link #store}. */
    @ShardKey("value")
    public StringValue wipe(StringValue recipient, Context context) {
        context.send("Store", recipient);
        return recipient;
    }

    @ShardKey("value")
    public StringValue read(StringValue request) {
        return request;
    }

    @ShardKey("value")
    public StringValue audit(StringValue request) {
        return request;
    }
}
