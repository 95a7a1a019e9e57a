package io.dsfm.ratis.preflight;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.dsfm.ratis.config.NearestWord;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the methods that permissions name, because a misspelled one leaves the real one open. It only warns: a node must
 * start with a version that lacks a restricted method, before an activation and after a rollback.
 */
public final class MethodCheck {

    private static final int SERVICE_SCHEMA_FORMAT = 1;

    private MethodCheck() {}

    /** Describes each named method that the schema lacks. */
    public static List<String> warnings(Set<String> named, byte[] schema) {
        Set<String> known = methods(schema);
        return named.stream()
                .filter(name -> !known.contains(name))
                .map(name -> "'permissions' names an unknown method: method=" + name + NearestWord.hint(name, known)
                        + ", accepted: " + known)
                .toList();
    }

    /** Reads the .proto files at the start of a service's schema. A node does not have the service library. */
    private static Set<String> methods(byte[] schema) {
        Set<String> names = new TreeSet<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(schema))) {
            for (int left = in.read() == SERVICE_SCHEMA_FORMAT ? in.readInt() : 0; left > 0; left--) {
                FileDescriptorProto.parseFrom(in.readNBytes(in.readInt()))
                        .getServiceList()
                        .forEach(service -> service.getMethodList().forEach(method -> names.add(method.getName())));
            }
            return names;
        } catch (IOException | IllegalArgumentException notAService) {
            return Set.of();
        }
    }
}
