package io.dsfm.ratis.network.access;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The handlers that a service's schema lists. A node reads them itself, because it does not have the service library.
 *
 * @param timers the message types that have a timer handler
 * @param replyHandlers their names in metrics; empty for a library up to 1.0
 */
public record ServiceOutline(List<MethodDescriptorProto> rpcs, List<String> timers, List<String> replyHandlers) {

    private static final ServiceOutline EMPTY = new ServiceOutline(List.of(), List.of(), List.of());
    private static final int SERVICE_SCHEMA_FORMAT = 1;
    /** A table's name, key type and row type. */
    private static final int NAMES_PER_TABLE = 3;

    /** Returns an empty outline for a state machine that is not a service. */
    public static ServiceOutline of(byte[] schema) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(schema))) {
            if (in.read() != SERVICE_SCHEMA_FORMAT) {
                return EMPTY;
            }
            List<MethodDescriptorProto> rpcs = readRpcs(in);
            readNames(in, NAMES_PER_TABLE);
            List<String> timers = readNames(in, 1);
            in.skipBytes(1); // how events are named
            return new ServiceOutline(rpcs, timers, readNames(in, 1));
        } catch (IOException | IllegalArgumentException notAService) {
            return EMPTY;
        }
    }

    /** Returns the rpcs in all .proto files of a service's schema, including those of other services. */
    public static List<MethodDescriptorProto> declaredRpcs(byte[] schema) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(schema));
        List<FileDescriptorProto> files = in.read() == SERVICE_SCHEMA_FORMAT ? readFiles(in) : List.of();
        return files.stream()
                .flatMap(file -> file.getServiceList().stream())
                .flatMap(service -> service.getMethodList().stream())
                .toList();
    }

    private static List<FileDescriptorProto> readFiles(DataInputStream in) throws IOException {
        List<FileDescriptorProto> files = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            files.add(FileDescriptorProto.parseFrom(in.readNBytes(in.readInt())));
        }
        return files;
    }

    private static List<MethodDescriptorProto> readRpcs(DataInputStream in) throws IOException {
        List<FileDescriptorProto> files = readFiles(in);
        String fileName = in.readUTF();
        String serviceName = in.readUTF();
        return files.stream()
                .filter(file -> file.getName().equals(fileName))
                .flatMap(file -> file.getServiceList().stream())
                .filter(service -> service.getName().equals(serviceName))
                .flatMap(service -> service.getMethodList().stream())
                .toList();
    }

    /** Reads a list, which is empty if the schema ends before it. */
    private static List<String> readNames(DataInputStream in, int namesPerItem) throws IOException {
        List<String> names = new ArrayList<>();
        int items = in.available() == 0 ? 0 : in.readInt();
        for (int left = items * namesPerItem; left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
