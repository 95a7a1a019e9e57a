package io.dsfm.ratis.api.method;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.forward.Forwarding;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.service.Code;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonMessages;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.grpc.Status;
import java.nio.ByteBuffer;

/**
 * The methods of the application's service. They work on bytes, so the port needs none of the application's classes.
 *
 * @param isEarlier whether the version is no longer active, so that its commands only repeat executed calls
 */
record ServiceMethods(ApiHost host, Forwarding forwarder, boolean isEarlier) {

    UnaryMethod of(MethodDescriptor method, JsonMessages json) {
        Message prototype = DynamicMessage.getDefaultInstance(method.getInputType());
        Right right = Schema.isQuery(method) ? Right.QUERY : Right.SUBMIT;
        return new UnaryMethod(method, json, (request, options) -> {
            Checks.requireRight(host, options.caller(), right);
            Checks.requireSize(host, request.length);
            byte[] canonical = Checks.canonical(prototype, request);
            // The group compares the bytes of a retry, and libraries order fields and map entries as they like.
            byte[] input = new Envelope(method.getName(), options.key() == null ? request : canonical).encode();
            Checks.requireCall(host, options.caller(), right, input);
            if (right == Right.QUERY) {
                return forwarder.query(input, options, answer -> answer(answer, Answer.NO_SEQUENCE));
            }
            return isEarlier
                    ? forwarder.repeat(input, options, ServiceMethods::executed)
                    : forwarder.submit(input, options, ServiceMethods::executed);
        });
    }

    private static Answer executed(Result result) {
        return answer(result.reply(), result.sequence()).withIndex(result.index());
    }

    private static Answer answer(byte[] bytes, long sequence) {
        Reply reply = Reply.decode(ByteBuffer.wrap(bytes));
        Code code = reply.code();
        return code == null
                ? Answer.ok(reply.response(), sequence)
                : Answer.rejected(Status.fromCodeValue(code.number()).getCode(), reply.message(), sequence);
    }
}
