package io.dsfm.service.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;

/** The empty row type of an index's table. With it, even an older library refuses to use an index as a table. */
public final class IndexEntry {

    public static final String NAME = "dsfm.IndexEntry";

    private IndexEntry() {}

    /** Builds the type without generated code, which would tie this library to one version of Protobuf. */
    public static Descriptor newType() {
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("dsfm/index.proto")
                .setPackage("dsfm")
                .addMessageType(DescriptorProto.newBuilder().setName("IndexEntry"))
                .build();
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("IndexEntry");
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
