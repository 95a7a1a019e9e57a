package io.dsfm.service.wire;

import com.google.protobuf.Any;
import com.google.protobuf.Api;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists what {@code .proto} files declare and import. */
public final class ProtoFiles {

    private ProtoFiles() {}

    /** Returns the files and their transitive imports, each after the files that it imports. */
    public static List<FileDescriptor> withImports(List<FileDescriptor> files) {
        Map<String, FileDescriptor> byName = new LinkedHashMap<>();
        addFiles(files, byName);
        return List.copyOf(byName.values());
    }

    /** Returns the message types of the files and their transitive imports, by full name, without map entries. */
    public static SortedMap<String, Descriptor> messages(List<FileDescriptor> files) {
        SortedMap<String, Descriptor> byName = new TreeMap<>();
        for (FileDescriptor file : withImports(files)) {
            addMessages(file.getMessageTypes(), byName);
        }
        return byName;
    }

    private static void addFiles(List<FileDescriptor> files, Map<String, FileDescriptor> byName) {
        for (FileDescriptor file : files) {
            if (!byName.containsKey(file.getName())) {
                addFiles(file.getDependencies(), byName);
                byName.put(file.getName(), file);
            }
        }
    }

    private static void addMessages(List<Descriptor> types, Map<String, Descriptor> byName) {
        for (Descriptor type : types) {
            if (!type.getOptions().getMapEntry()) {
                byName.put(type.getFullName(), type);
                addMessages(type.getNestedTypes(), byName);
            }
        }
    }

    /** Protobuf's well-known types. Loaded on first use, because most services have no {@code Any}. */
    public static final class WellKnown {
        public static final List<FileDescriptor> FILES = withImports(Stream.of(
                        Any.getDescriptor(),
                        Api.getDescriptor(),
                        Duration.getDescriptor(),
                        Empty.getDescriptor(),
                        FieldMask.getDescriptor(),
                        StringValue.getDescriptor(),
                        Struct.getDescriptor(),
                        Timestamp.getDescriptor())
                .map(Descriptor::getFile)
                .toList());
        public static final Map<String, Descriptor> BY_NAME = Map.copyOf(messages(FILES));

        private WellKnown() {}
    }
}
