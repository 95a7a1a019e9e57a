package io.dsfm.ratis.api;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import com.google.protobuf.WrappersProto;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.statemachine.Audience;
import java.util.List;

/** A sharded service that counts the visits of each key. Its second version replaces the method Old with Fresh. */
public abstract class Till {

    private final Table<Long, Int64Value> visits;

    Till(State state) {
        visits = state.table("visits", Keys.LONG, Int64Value.getDefaultInstance());
    }

    /** Replies with the shard, the key's visits and the caller. */
    @ShardKey("value")
    public StringValue visit(Int64Value key, Context context) {
        visits.put(key.getValue(), Int64Value.of(visitsOf(key) + 1));
        if (context.caller().endsWith("ann")) {
            context.emit(Audience.named(context.caller()), StringValue.of("receipt"));
            context.emit(Audience.FOLLOWERS, StringValue.of("code"));
        }
        return read(key, context);
    }

    @ShardKey("value")
    public StringValue read(Int64Value key, Context context) {
        return StringValue.of((context.shard() + " " + visitsOf(key) + " " + context.caller()).strip());
    }

    @ShardKey("value")
    public StringValue reject(Int64Value key) {
        throw new Rejection(Code.NOT_FOUND, "no such thing");
    }

    @ShardKey(ShardKey.NONE)
    public StringValue sweep(Int64Value ignored, Context context) {
        return StringValue.of(context.shard());
    }

    private long visitsOf(Int64Value key) {
        Int64Value row = visits.get(key.getValue());
        return row == null ? 0 : row.getValue();
    }

    /** The file is built here, because protoc cannot compile two versions of one service together. */
    private static FileDescriptor file(String lastMethod) throws DescriptorValidationException {
        var service = ServiceDescriptorProto.newBuilder().setName("Till");
        for (String name : List.of("Read", "Visit", "Reject", "Sweep", lastMethod)) {
            service.addMethodBuilder()
                    .setName(name)
                    .setInputType(".google.protobuf.Int64Value")
                    .setOutputType(".google.protobuf.StringValue");
        }
        service.getMethodBuilder(0).getOptionsBuilder().setIdempotencyLevel(IdempotencyLevel.NO_SIDE_EFFECTS);
        FileDescriptor wrappers = WrappersProto.getDescriptor();
        var file = FileDescriptorProto.newBuilder()
                .setName("till.proto")
                .setSyntax("proto3")
                .addDependency(wrappers.getName())
                .addService(service);
        return FileDescriptor.buildFrom(file.build(), new FileDescriptor[] {wrappers});
    }

    /** Version 1. */
    @Service(application = "till", proto = First.class, version = 1)
    public static final class First extends Till {
        public First(State state) {
            super(state);
        }

        public static FileDescriptor getDescriptor() throws DescriptorValidationException {
            return file("Old");
        }

        @ShardKey("value")
        public StringValue old(Int64Value key, Context context) {
            return visit(key, context);
        }
    }

    /** Version 2. */
    @Service(application = "till", proto = Second.class, version = 2, implementation = "next")
    public static final class Second extends Till {
        public Second(State state) {
            super(state);
        }

        public static FileDescriptor getDescriptor() throws DescriptorValidationException {
            return file("Fresh");
        }

        @ShardKey("value")
        public StringValue fresh(Int64Value key, Context context) {
            return visit(key, context);
        }
    }
}
