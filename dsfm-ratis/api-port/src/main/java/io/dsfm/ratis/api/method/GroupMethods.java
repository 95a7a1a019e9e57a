package io.dsfm.ratis.api.method;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.forward.Forwarding;
import io.dsfm.ratis.api.v1.Event;
import io.dsfm.ratis.api.v1.GroupProto;
import io.dsfm.ratis.api.v1.QueryRequest;
import io.dsfm.ratis.api.v1.QueryResponse;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.api.v1.SubmitResponse;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.api.ApiHost;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The unary methods of {@code dsfm.v1.Group}, which pass bytes to any state machine. */
public record GroupMethods(ApiHost host, Forwarding forwarder) {

    public static final ServiceDescriptor SERVICE = GroupProto.getDescriptor().findServiceByName("Group");

    List<UnaryMethod> all() {
        return List.of(
                new UnaryMethod(SERVICE.findMethodByName("Submit"), this::submit),
                new UnaryMethod(SERVICE.findMethodByName("Query"), this::query));
    }

    private CompletableFuture<Answer> submit(byte[] request, CallOptions options) throws Refusal {
        Checks.requireRight(host, options.caller(), Right.SUBMIT);
        byte[] input = Checks.parse(SubmitRequest.getDefaultInstance(), request)
                .getInput()
                .toByteArray();
        Checks.requireCall(host, options.caller(), Right.SUBMIT, input);
        Checks.requireKnownMethod(host, options.caller(), input);
        return forwarder.submit(input, options, GroupMethods::submitted);
    }

    private CompletableFuture<Answer> query(byte[] request, CallOptions options) throws Refusal {
        Checks.requireRight(host, options.caller(), Right.QUERY);
        byte[] query = Checks.parse(QueryRequest.getDefaultInstance(), request)
                .getQuery()
                .toByteArray();
        Checks.requireCall(host, options.caller(), Right.QUERY, query);
        return forwarder.query(query, options, GroupMethods::answered);
    }

    private static Answer submitted(Result result) {
        SubmitResponse.Builder response = SubmitResponse.newBuilder()
                .setSequence(result.sequence())
                .setTimestampNanos(result.timestampNanos())
                .setReply(unsafeWrap(result.reply()));
        for (Result.Event event : result.events()) {
            response.addEvents(Event.newBuilder().setType(event.type()).setPayload(unsafeWrap(event.payload())));
        }
        return Answer.ok(response.build().toByteArray(), result.sequence());
    }

    private static Answer answered(byte[] answer) {
        QueryResponse response =
                QueryResponse.newBuilder().setAnswer(unsafeWrap(answer)).build();
        return Answer.ok(response.toByteArray(), Answer.NO_SEQUENCE);
    }
}
