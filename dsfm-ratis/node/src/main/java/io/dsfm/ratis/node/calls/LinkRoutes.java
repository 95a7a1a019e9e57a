package io.dsfm.ratis.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.proto.Calls;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A courier's routes through its node's links.
 *
 * <p>Threading: the links' event loop.
 *
 * @param found the request of {@code $Found}
 * @param courier runs a callback, unless its courier has been replaced
 */
record LinkRoutes(
        GroupLinks links,
        LocalReads reads,
        Introductions introductions,
        Supplier<Calls.Found> found,
        Consumer<Runnable> courier)
        implements Routes {

    @Override
    public void read(Calls.OutboxRequest request, Answer<Calls.Pairs> answer) {
        reads.read("$Outbox", request, parsing(Calls.Pairs.parser(), answer));
    }

    @Override
    public void found(Answer<Calls.Description> answer) {
        links.own().submit("$Found", found.get(), parsing(Calls.Description.parser(), answer));
    }

    @Override
    public void reply(Calls.Reply reply, Answer<Calls.Receipt> answer) {
        links.own().submit("$Reply", reply, parsing(Calls.Receipt.parser(), answer));
    }

    @Override
    public void call(Calls.Call call, Answer<Calls.Receipt> answer) {
        GroupLink.Callback callback = parsing(Calls.Receipt.parser(), answer);
        if (call.getTo().equals(call.getFrom())) {
            links.self().submit("$Call", call, callback);
        } else {
            GroupLink.Handshake handshake = (link, done) -> introductions.introduce(call, link, done);
            Objects.requireNonNull(links.peer(call.getTo())).submit("$Call", call, handshake, callback);
        }
    }

    @Override
    public boolean hasAddress(String peer) {
        return links.peer(peer) != null;
    }

    private <T> GroupLink.Callback parsing(Parser<T> parser, Answer<T> answer) {
        return (response, failure) -> courier.accept(() -> complete(answer, parser, response, failure));
    }

    private static <T> void complete(
            Answer<T> answer, Parser<T> parser, @Nullable ByteString response, @Nullable Throwable failure) {
        if (response == null) {
            String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            answer.onDone(null, new Failure(kindOf(failure), message));
            return;
        }
        T parsed;
        try {
            parsed = parser.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            answer.onDone(null, new Failure(Failure.Kind.OTHER, "malformed answer: " + e.getMessage()));
            return;
        }
        answer.onDone(parsed, null);
    }

    private static Failure.Kind kindOf(Throwable failure) {
        if (failure instanceof RejectedException rejected && rejected.isUnimplemented()) {
            return Failure.Kind.UNIMPLEMENTED;
        }
        return failure instanceof NotPermittedException ? Failure.Kind.DENIED : Failure.Kind.OTHER;
    }
}
