package io.dsfm.ratis.api.method;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.forward.Forwarder;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.service.Code;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A method of the application's service. It works on bytes, so the port needs none of the application's classes. */
final class ServiceMethod implements CheckedMethod.Body {

    private final ApiHost host;
    private final Forwarder forwarder;
    private final String name;
    private final Message prototype;
    private final boolean isQuery;

    ServiceMethod(ApiHost host, Forwarder forwarder, MethodDescriptor method) {
        this.host = host;
        this.forwarder = forwarder;
        this.name = method.getName();
        this.prototype = DynamicMessage.getDefaultInstance(method.getInputType());
        this.isQuery = Schema.isQuery(method);
    }

    @Override
    public CompletableFuture<Answer> call(byte[] request, CallOptions options) throws Refusal {
        Checks.requireRight(host, options.caller(), isQuery ? Right.QUERY : Right.SUBMIT);
        Checks.requireSize(host, request.length);
        byte[] canonical = Checks.canonical(prototype, request);
        // The group compares the bytes of a retry, and libraries order fields and map entries as they like.
        byte[] input = new Envelope(name, options.key() == null ? request : canonical).encode();
        Checks.requireSize(host, input.length);
        Checks.requireMethod(host, options.caller(), isQuery ? Right.QUERY : Right.SUBMIT, input);
        return isQuery
                ? forwarder.query(input, options, answer -> answer(answer, Answer.NO_SEQUENCE))
                : forwarder.submit(
                        input,
                        options,
                        result -> answer(result.reply(), result.sequence()).withIndex(result.index()));
    }

    private static Answer answer(byte[] bytes, long sequence) {
        Reply reply = Reply.decode(ByteBuffer.wrap(bytes));
        Code code = reply.code();
        return code == null
                ? Answer.ok(reply.response(), sequence)
                : Answer.rejected(Status.fromCodeValue(code.number()).getCode(), reply.message(), sequence);
    }
}
