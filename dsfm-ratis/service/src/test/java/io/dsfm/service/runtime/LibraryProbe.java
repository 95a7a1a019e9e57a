package io.dsfm.service.runtime;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.StructProto;
import com.google.protobuf.Value;
import com.google.protobuf.WrappersProto;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Canonical;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Runs with whichever Protobuf its class loader has. It uses only the well-known types, whose classes come from the
 * protoc of that version.
 */
public final class LibraryProbe implements Supplier<StateMachineProvider>, BiFunction<byte[], byte[], byte[]> {

    /** A service that stores its requests, with maps in their senders' order if the library were left alone. */
    @Service(application = "probe", proto = LibraryProbe.class, version = 1)
    public static final class Documents {

        private final Table<Long, Struct> documents;

        public Documents(State state) {
            documents = state.table("documents", Keys.LONG, Struct.getDefaultInstance());
        }

        public Struct put(Struct request, Context context) {
            Value order = Value.newBuilder()
                    .setStringValue(String.join(",", request.getFieldsMap().keySet()))
                    .build();
            Struct document = request.toBuilder().putFields("!order", order).build();
            documents.put(context.nextId(), document);
            context.emit(StringValue.of("lone \ud800 surrogate"));
            return document;
        }

        public DoubleValue negate(DoubleValue request) {
            return DoubleValue.of(-request.getValue()).toBuilder().build();
        }
    }

    /** What protoc would generate for the service's file. */
    public static FileDescriptor getDescriptor() throws DescriptorValidationException {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setName("probe.proto")
                .setSyntax("proto3")
                .addDependency("google/protobuf/struct.proto")
                .addDependency("google/protobuf/wrappers.proto");
        ServiceDescriptorProto.Builder service = file.addServiceBuilder().setName("Documents");
        service.addMethodBuilder()
                .setName("Put")
                .setInputType(".google.protobuf.Struct")
                .setOutputType(".google.protobuf.Struct");
        service.addMethodBuilder()
                .setName("Negate")
                .setInputType(".google.protobuf.DoubleValue")
                .setOutputType(".google.protobuf.DoubleValue");
        return FileDescriptor.buildFrom(
                file.build(), new FileDescriptor[] {StructProto.getDescriptor(), WrappersProto.getDescriptor()});
    }

    @Override
    public StateMachineProvider get() {
        return Services.variant(Documents.class, "heap");
    }

    /** Returns the canonical form of a row of the schema's first table, or its rejection; for no row, the catalog. */
    @Override
    public byte[] apply(byte[] encodedSchema, byte[] row) {
        Schema schema = Schema.decode(encodedSchema);
        if (row.length == 0) {
            return Catalog.of(schema).encode();
        }
        DynamicMessage prototype =
                DynamicMessage.getDefaultInstance(schema.tables().get(0).row());
        try {
            return Canonical.encode(Canonical.parseRequest(prototype, row));
        } catch (Rejection rejection) {
            return StringValue.of(rejection.toString()).toByteArray();
        }
    }
}
