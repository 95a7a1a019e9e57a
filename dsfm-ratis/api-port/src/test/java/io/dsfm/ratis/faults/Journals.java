package io.dsfm.ratis.faults;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.StringValue;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.util.List;

/**
 * A service that writes down each call that it sends, takes, or gets the reply to. A call is a word such as {@code b:7}, which
 * starts with the receiving group.
 */
@Service(application = "journals", proto = Journals.Proto.class, version = 1)
public final class Journals {

    static final String SENT = "sent";
    static final String TAKEN = "taken";
    /** Each word is the call, {@code =}, and its place among the taken calls or the code of its rejection. */
    static final String REPLIES = "replies";
    /** Ends a call that the receiver rejects. */
    static final String UNWANTED = "!";

    /** Three methods from one string to another. */
    public static final class Proto {

        private Proto() {}

        public static FileDescriptor getDescriptor() throws DescriptorValidationException {
            FileDescriptor wrappers = StringValue.getDescriptor().getFile();
            MethodDescriptorProto.Builder read = method("Read");
            read.getOptionsBuilder().setIdempotencyLevel(IdempotencyLevel.NO_SIDE_EFFECTS);
            FileDescriptorProto file = FileDescriptorProto.newBuilder()
                    .setName("journals.proto")
                    .setSyntax("proto3")
                    .addDependency(wrappers.getName())
                    .addService(ServiceDescriptorProto.newBuilder()
                            .setName("Journals")
                            .addMethod(method("Send"))
                            .addMethod(method("Take"))
                            .addMethod(read))
                    .build();
            return FileDescriptor.buildFrom(file, new FileDescriptor[] {wrappers});
        }

        private static MethodDescriptorProto.Builder method(String name) {
            String type = "." + StringValue.getDescriptor().getFullName();
            return MethodDescriptorProto.newBuilder()
                    .setName(name)
                    .setInputType(type)
                    .setOutputType(type);
        }
    }

    private final Table<String, StringValue> journals;

    public Journals(State state) {
        journals = state.table("journals", Keys.STRING, StringValue.getDefaultInstance());
    }

    static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    public StringValue send(StringValue calls, Context context) {
        for (String call : words(calls.getValue())) {
            append(SENT, call);
            context.send(call.substring(0, call.indexOf(':')), "Take", StringValue.of(call));
        }
        return calls;
    }

    public StringValue take(StringValue call) {
        int place = append(TAKEN, call.getValue());
        if (call.getValue().endsWith(UNWANTED)) {
            throw new Rejection(Code.FAILED_PRECONDITION, "unwanted");
        }
        return StringValue.of(Integer.toString(place));
    }

    @OnReply
    public void onTaken(StringValue call, Outcome<StringValue> outcome) {
        append(
                REPLIES,
                call.getValue() + "=" + (outcome.isOk() ? outcome.response().getValue() : outcome.code()));
    }

    public StringValue read(StringValue journal) {
        return StringValue.of(text(journal.getValue()));
    }

    private String text(String journal) {
        return journals.contains(journal) ? journals.get(journal).getValue() : "";
    }

    /** Returns the word's place, counted from 1. */
    private int append(String journal, String word) {
        String text = (text(journal) + " " + word).strip();
        journals.put(journal, StringValue.of(text));
        return words(text).size();
    }
}
