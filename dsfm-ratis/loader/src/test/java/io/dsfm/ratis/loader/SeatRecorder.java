package io.dsfm.ratis.loader;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonText;
import io.dsfm.service.wire.ProtoFiles.WellKnown;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** An application with a service's schema. It reports each request as JSON, and rejects those that contain "taken". */
public record SeatRecorder(Consumer<String> onRequest) implements StateMachineProvider {
    public static final Schema SCHEMA = parse("""
            name: 'seats.proto' syntax: 'proto3'
            enum_type { name: 'Kind' value { name: 'PLAIN' number: 0 } value { name: 'FRONT_ROW' number: 1 } }
            message_type {
              name: 'Seat'
              field { name: 'id' number: 1 type: TYPE_INT64 }
              field { name: 'owner_name' number: 2 type: TYPE_STRING }
              field { name: 'price' number: 3 type: TYPE_DOUBLE }
              field { name: 'sold' number: 4 type: TYPE_BOOL }
              field { name: 'kind' number: 5 type_name: 'Kind' }
              field { name: 'code' number: 6 type: TYPE_BYTES }
              field { name: 'at' number: 7 type_name: 'google.protobuf.Timestamp' }
              field { name: 'tags' number: 8 type: TYPE_INT32 label: LABEL_REPEATED }
              field { name: 'next' number: 9 type_name: 'Seat' }
              field { name: 'limit' number: 10 type_name: 'google.protobuf.Int64Value' }
              field { name: 'note' number: 11 type: TYPE_STRING oneof_index: 0 }
              field { name: 'count' number: 12 type: TYPE_UINT64 oneof_index: 0 }
              field { name: 'names' number: 13 type: TYPE_STRING label: LABEL_REPEATED }
              field { name: 'wait' number: 14 type_name: 'google.protobuf.Duration' }
              oneof_decl { name: 'extra' }
            }
            service { name: 'Seats' method { name: 'AddSeat' input_type: 'Seat' output_type: 'Seat' } }
            """);
    public static final JsonText TEXT = new JsonText(SCHEMA);

    /** Builds the schema of a file in Protobuf's text format, which imports the well-known types. */
    public static Schema parse(String text) {
        try {
            var proto = com.google.protobuf.TextFormat.parse(text, FileDescriptorProto.class).toBuilder();
            WellKnown.FILES.forEach(known -> proto.addDependency(known.getName()));
            var file = FileDescriptor.buildFrom(proto.build(), WellKnown.FILES.toArray(FileDescriptor[]::new));
            return Schema.of(file.getServices().get(0), List.of(), List.of());
        } catch (IOException | DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a request as it is reported. */
    public static String request(String json) {
        return TEXT.formatInput(ByteBuffer.wrap(TEXT.parseInput("AddSeat " + json)));
    }

    @Override
    public String application() {
        return "seats";
    }

    @Override
    public String variant() {
        return "plain";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    @Override
    public byte[] schema() {
        return SCHEMA.encode();
    }

    @Override
    public StateMachine create() {
        return new StateMachine() {
            @Override
            public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                String request = TEXT.formatInput(input);
                onRequest.accept(request);
                Reply reply = request.contains("taken")
                        ? Reply.rejected("AddSeat", new Rejection(Code.ALREADY_EXISTS, "sold"))
                        : Reply.ok("AddSeat", new byte[0]);
                outputs.reply(reply.encode());
            }

            @Override
            public byte[] query(ByteBuffer query) {
                return new byte[0];
            }

            @Override
            public void writeSnapshot(OutputStream out) {}

            @Override
            public void restoreSnapshot(InputStream in) {}

            @Override
            public long digest() {
                return 0;
            }
        };
    }
}
